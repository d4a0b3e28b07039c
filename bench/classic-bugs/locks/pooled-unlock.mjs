// The unlock goes over another connection than the lock, as it may in any pool.
import { isTrue, newPool, pool } from '../postgres.mjs';

const other = newPool();

export const withLock = async (work) => {
  if (!(await isTrue(pool, 'pg_try_advisory_lock(7)'))) return false;
  await work().finally(() => other.query('SELECT pg_advisory_unlock(7)'));
};
