// Correct: it waits for an advisory lock that ends with its transaction.
import { withConnection } from '../postgres.mjs';

export const withLock = (work) =>
  withConnection(async (client, lost) => {
    await client.query('BEGIN');
    await client.query('SELECT pg_advisory_xact_lock(7)');
    await work(lost);
    await client.query('COMMIT');
  });
