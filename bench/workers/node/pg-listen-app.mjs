// Does one piece of work for each notification that pg-listen delivers, and sends one each second.
import pg from 'pg';
import pgListen from 'pg-listen';
import { supply, work } from './work-address.mjs';

// pg 7 connects only a socket that is `closed`, which a new socket was until Node.js 14.
const { connect } = pg.Connection.prototype;
pg.Connection.prototype.connect = function (...address) {
  Object.defineProperty(this.stream, 'readyState', { value: 'closed' });
  return connect.apply(this, address);
};

const database = { connectionString: process.env.DATABASE_URL };
const subscriber = (pgListen.default ?? pgListen)(database);
subscriber.notifications.on('orders', () => work(crypto.randomUUID()).catch(console.error));
subscriber.events.on('error', (error) => {
  console.error(error.message);
  process.exit(1);
});
await subscriber.connect();
await subscriber.listenTo('orders');

const pool = new pg.Pool(database).on('error', (error) => console.error(error.message));
supply((order) => pool.query("SELECT pg_notify('orders', $1)", [JSON.stringify(order)]));
