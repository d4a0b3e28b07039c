// A project that has pasted our lines for mysql2, for the checks on a healthy server.
import mysql from 'mysql2/promise';
import { serveOperations } from './healthy-service.mjs';
import { storeOrder } from './mysql2-order.mjs';

const configure = (pool, variant) => {
  switch (variant) {
    case 'address-defaults':
      return pool;
    case 'address-read-only': {
      // paste
      return pool;
    }
    case 'address-timeout':
      // paste
      return pool;
  }
};

const pool = mysql.createPool({ uri: process.env.DATABASE_URL, dateStrings: true });
configure(pool, process.argv[2]);
serveOperations({
  orders: () => storeOrder(pool),
  block: () => pool.query("DO GET_LOCK('news', 60)"),
  async options() {
    const [[{ today }]] = await pool.query('SELECT curdate() AS today');
    return typeof today === 'string' ? '' : 'dateStrings';
  },
});
