// A web service that stores orders. bench/failover-clients publishes the lines of each case.
import { Pool } from 'pg';
import { serve } from './order-service.mjs';

const connectionString = process.env.DATABASE_URL;

const connect = (variant) => {
  switch (variant) {
    case 'address-defaults':
      return new Pool({ connectionString });
    case 'address-settings': {
      const pool = new Pool({
        connectionString,
        connectionTimeoutMillis: 3000,
        query_timeout: 3000,
        maxLifetimeSeconds: 10,
      });
      pool.on('error', console.error);
      pool.on('connect', (client) => client.on('error', console.error));
      return pool;
    }
  }
};

const pool = connect(process.argv[2]);
// It checks a client out, as every transaction must. That is the harder case, because `pool.query`
// discards its connection after any error.
serve(async () => {
  const client = await pool.connect();
  try {
    await client.query('INSERT INTO orders DEFAULT VALUES');
  } finally {
    client.release();
  }
});
