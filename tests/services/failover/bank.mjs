// node bank.mjs FORM: a web service on MySQL. With the form `reconnects`, it closes a connection on
// which a write is refused as read-only. With `defaults`, that connection goes back into the pool.
import { createServer } from 'node:http';
import mysql from 'mysql2/promise';

const { DATABASE_URL, PORT } = process.env;
const form = process.argv[2];
const READ_ONLY = 1290;
const report = (error) => console.error(error.message);
const pool = mysql.createPool(DATABASE_URL);

if (form === 'migrate') {
  await pool.query('CREATE TABLE orders (id serial PRIMARY KEY)');
  await pool.query('CREATE TABLE accounts (id int PRIMARY KEY, cents int) SELECT 1 id, 100000 cents');
  process.exit();
}

const withConnection = async (use) => {
  const connection = await pool.getConnection();
  try {
    return await use(connection);
  } catch (error) {
    if (form === 'reconnects' && error.errno === READ_ONLY) connection.destroy();
    throw error;
  } finally {
    connection.release();
  }
};

const routes = {
  '/orders': (connection) => connection.query('INSERT INTO orders VALUES ()').then(() => 201),

  // The work takes other connections from the pool, so it goes on after the lock has been lost.
  async '/withdrawals'(connection) {
    const [[{ granted }]] = await connection.query("SELECT GET_LOCK('account', 0) AS granted");
    if (!granted) return 409;
    try {
      const [[{ cents }]] = await pool.query('SELECT cents FROM accounts WHERE id = 1');
      await pool.query('UPDATE accounts SET cents = ? WHERE id = 1', [cents - 30]);
      return 201;
    } finally {
      await connection.query("SELECT RELEASE_LOCK('account')").catch(report);
    }
  },
};

createServer(async ({ url }, response) => {
  const status = await withConnection(routes[url] ?? (() => 404)).catch(report);
  response.writeHead(status ?? 500).end();
}).listen(PORT);
