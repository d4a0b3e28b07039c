const { Pool } = require('pg');

const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  max: 10,
  connectionTimeoutMillis: 3000,
  query_timeout: 4000,
  idle_in_transaction_session_timeout: 10000,
});
pool.on('error', (err) => console.error('An idle database connection failed:', err.message));
pool.on('connect', (client) => client.on('error', () => {}));

async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (err) {
    // Closing the connection also rolls the transaction back.
    client.release(true);
    throw err;
  }
}

module.exports = { pool, transaction };
