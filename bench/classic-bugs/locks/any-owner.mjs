// The release does not check whose row it deletes.
import { leaseLock, pool } from '../postgres.mjs';

export const withLock = leaseLock(() => pool.query("DELETE FROM leases WHERE name = 'invoices'"));
