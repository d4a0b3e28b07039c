import { Redis } from 'ioredis';
import pg from 'pg';

export const sql = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 3000,
  max: 5,
});
sql.on('error', (error) => console.error(error.message));

export function connectRedis(options) {
  return new Redis(process.env.REDIS_URL, {
    connectTimeout: 2000,
    retryStrategy: () => 500,
    reconnectOnError: (error) => /READONLY|UNBLOCKED/.test(error.message),
    ...options,
  }).on('error', (error) => console.error(error.message));
}
