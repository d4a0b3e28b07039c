import Redis from 'ioredis';
import pg from 'pg';

// The pool closes a connection whose query has failed, so the next query opens a new one.
export const db = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 3000,
  query_timeout: 4000,
});
db.on('error', (err) => console.error(err.message));

export function connectRedis(options) {
  const redis = new Redis(process.env.REDIS_URL, {
    connectTimeout: 2000,
    reconnectOnError: (err) => (/READONLY|UNBLOCKED/.test(err.message) ? 2 : false),
    ...options,
  });
  return redis.on('error', (err) => console.error(err.message));
}
