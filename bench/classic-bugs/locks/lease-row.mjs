// Correct: a row with an owner and the end of a lease.
import { leaseLock, pool } from '../postgres.mjs';

export const withLock = leaseLock((owner) =>
  pool.query("DELETE FROM leases WHERE name = 'invoices' AND owner = $1", [owner]),
);
