// Correct: an advisory lock on a connection of its own.
import { isTrue, withConnection } from '../postgres.mjs';

export const withLock = (work) =>
  withConnection(async (client, lost) => {
    if (!(await isTrue(client, 'pg_try_advisory_lock(7)'))) return false;
    await work(lost);
    await client.query('SELECT pg_advisory_unlock(7)');
  });
