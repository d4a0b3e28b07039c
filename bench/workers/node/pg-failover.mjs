// A web service that stores orders. bench/failover-clients publishes the lines of each case.
import pg from 'pg';
import { serve } from './order-service.mjs';

const { Pool } = pg;
const connectionString = process.env.DATABASE_URL;

const connect = (variant) => {
  switch (variant) {
    case 'address-defaults':
      return new Pool({ connectionString });
    case 'address-settings': {
      const pool = new Pool({ connectionString, maxLifetimeSeconds: 10 });
      pool.on('error', console.error);
      pool.on('connect', (client) => client.on('error', console.error));
      return pool;
    }
  }
};

const pool = connect(process.argv[2]);
// This is the transaction of node-postgres' manual. It is the harder case, because it returns its
// connection to the pool after an error, whereas `pool.query` discards it.
serve(async () => {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await client.query('INSERT INTO orders DEFAULT VALUES');
    await client.query('INSERT INTO payments DEFAULT VALUES');
    await client.query('COMMIT');
  } catch (error) {
    await client.query('ROLLBACK');
    throw error;
  } finally {
    client.release();
  }
});
