// A web service that stores orders through a cluster of pools. `restore` lets the cluster try a
// failed server again.
import { promisify } from 'node:util';
import mysql from 'mysql';
import { serve } from './order-service.mjs';

const options = process.argv.includes('restore') ? { restoreNodeTimeout: 1_000 } : {};
const cluster = mysql.createPoolCluster(options);
cluster.add('main', process.env.DATABASE_URL);

const query = async (sql) => {
  const connection = await promisify(cluster.getConnection).call(cluster, '*', 'RANDOM');
  try {
    await promisify(connection.query).call(connection, sql);
  } finally {
    connection.release();
  }
};

await query('CREATE TABLE IF NOT EXISTS orders (id SERIAL PRIMARY KEY, item TEXT)');
serve(() => query("INSERT INTO orders (item) VALUES ('tea')"));
