// Bug: after a failed statement it unlocks before it rolls back. PostgreSQL refuses that, and the
// pooled connection keeps the lock.
import { isTrue, withConnection } from '../postgres.mjs';

const IN_FAILED_TRANSACTION = '25P02';

export const withLock = (work) =>
  withConnection(async (client, lost) => {
    if (!(await isTrue(client, 'pg_try_advisory_lock(7)'))) return false;
    await client.query('BEGIN');
    await work(lost);
    await client.query('SELECT count(*) FROM leases').catch(() => {});
    await client
      .query('SELECT pg_advisory_unlock(7)')
      .catch((error) => error.code === IN_FAILED_TRANSACTION || Promise.reject(error));
    await client.query('END');
  });
