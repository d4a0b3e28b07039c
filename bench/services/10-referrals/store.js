const { Pool } = require('pg');
const PgBoss = require('pg-boss');

const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 3000,
  query_timeout: 5000,
});
pool.on('error', (error) => console.warn(error.message));
pool.on('connect', (client) => client.on('error', () => {}));

const through = (client) => ({ executeSql: (text, values) => client.query(text, values) });

function createBoss(options) {
  const boss = new PgBoss({
    db: through(pool),
    schedule: false,
    supervise: false,
    migrate: false,
    ...options,
  });
  return boss.on('error', (error) => console.warn(error.message));
}

module.exports = { pool, through, createBoss };
