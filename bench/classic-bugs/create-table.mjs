import { pool } from './postgres.mjs';

await pool.query(
  'CREATE TABLE IF NOT EXISTS leases (name text PRIMARY KEY, owner text, expires timestamptz)',
);
await pool.end();
