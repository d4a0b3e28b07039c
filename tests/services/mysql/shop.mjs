// A shop on MySQL whose order reads the stock and then writes it. LOCK is the fix.
// `node shop.mjs migrate` creates its tables.
import { createServer } from 'node:http';
import { createPool } from 'mysql2/promise';

const { DATABASE_URL, LOCK = '', PORT, TLS } = process.env;
const pool = createPool({
  uri: DATABASE_URL,
  ...(TLS && { ssl: { rejectUnauthorized: TLS === 'verified' } }),
});

const order = async (connection) => {
  await connection.beginTransaction();
  const [[{ units }]] = await connection.query(`SELECT units FROM stock WHERE id = 1 ${LOCK}`);
  await connection.execute('UPDATE stock SET units = ? WHERE id = 1', [units - 1]);
  await connection.execute('INSERT INTO orders (details) VALUES (?)', ['{"item": 1}']);
  await connection.commit();
};

const serve = async (request, response) => {
  if (request.method !== 'POST') return response.end();
  let connection;
  try {
    connection = await pool.getConnection();
    await order(connection);
    connection.release();
  } catch (error) {
    console.error(error.message);
    connection?.destroy();
    response.statusCode = 500;
  }
  response.end();
};

if (process.argv[2] === 'migrate') {
  await pool.query('CREATE TABLE stock (id int PRIMARY KEY, units int)');
  await pool.query('INSERT INTO stock VALUES (1, 1000)');
  await pool.query('CREATE TABLE orders (id serial PRIMARY KEY, details json)');
  await pool.end();
} else {
  createServer(serve).listen(PORT);
}
