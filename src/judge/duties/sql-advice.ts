/**
 * Words the advice for a bug of a lock on PostgreSQL as SQL, with the lock's own table and column.
 * It replaces the general advice of model/failures.ts in the bug's report.
 */
import type { BreachName } from '../../model/failures.ts';
import { type LockName, lockNameOf } from '../../model/postgres-lock.ts';

/** The name of a bug, or `acquire` for an attempt that wrote over a lock that was held. */
type Mistake = BreachName | 'acquire';
type Advice = Partial<Record<Mistake, string>>;

/** For a lock that is a row with an owner. `endColumn` holds the end of its lease. */
const forRow = (table: string, endColumn = 'expires'): Advice => {
  const renew = `UPDATE ${table} SET ${endColumn} = now() + $3 WHERE name = $1 AND owner = $2`;
  const take = `UPDATE ${table} SET owner = $2, ${endColumn} = now() + $3 WHERE name = $1 AND ${endColumn} < now()`;
  const owner = 'The owner must be unique to each holder, which a host name is not.';
  const stop =
    'If it changes no row, the lock is lost: stop the work. If your program reports to the test on stdout, print `lost KEY`.';
  return {
    acquire: `Check and take the row in one statement, and enter only if it changed a row: ${take}. An upsert needs that condition after DO UPDATE.`,
    'grant:no-grant': `Enter only if a statement has changed this lock's row, and is committed. An error is a refusal. The condition must name the lock: ${take}.`,
    'release:other-name': `Name the lock in the condition of every statement, so that no other row can match: ${take}.`,
    'release:foreign-delete': `Name the owner in the DELETE or UPDATE that frees the row of ${table}: … WHERE name = $1 AND owner = $2. ${owner}`,
    'release:foreign-overwrite': `Name the owner in each UPDATE of a holder: ${renew}. ${owner}`,
    'release:foreign-renewal': `Name the owner in the heartbeat: ${renew}. ${owner}`,
    'continuity:silent-retake': `Renew only your own row, and never with an upsert: ${renew}. ${stop}`,
    'continuity:ignored-refusal': `Read the row count of each heartbeat's UPDATE. ${stop}`,
    'continuity:shrinking-lease': `Count each new end from the present: SET ${endColumn} = clock_timestamp() + $3.`,
    'residue:no-expiry': `Store the end of a lease in the row, and take over a row whose end has passed: ${take}.`,
  };
};

/** For a lock that belongs to a connection: an advisory lock, or a row locked by a transaction. */
const forSession = ({ form }: LockName): Advice => {
  const isAdvisory = form === 'advisory';
  const release = isAdvisory ? 'SELECT pg_advisory_unlock_all() and ROLLBACK' : 'ROLLBACK';
  return {
    'grant:no-grant': isAdvisory
      ? 'Enter only if pg_try_advisory_lock returns true, or pg_advisory_lock returns without an error. A session gets its own lock again, so each holder needs its own connection.'
      : 'Enter only if SELECT … FOR UPDATE returns the row, after BEGIN. An error or an empty result is a refusal.',
    'continuity:early-release':
      "Keep the lock's connection and transaction for the lock alone until the work is over. Send the work's own COMMIT on another connection.",
    'continuity:silent-retake':
      'The lock ends with its connection. Stop the work then, instead of taking the lock again on a new one. If your program reports to the test on stdout, print `lost KEY`.',
    'residue:abandoned-entry': `After an error or a timeout, close the connection, or send ${release} before it returns to the pool. A statement that you gave up may still get the lock.`,
    ...(!isAdvisory && {
      'residue:kept-by-connection':
        'Send COMMIT or ROLLBACK on the connection that locked the row, on every path. If that fails, close the connection.',
    }),
  };
};

/** Undefined if the key is no lock on PostgreSQL, or the usual advice fits. */
export const sqlAdvice = (mistake: Mistake, key: string): string | undefined => {
  // On PostgreSQL, the key describes the lock, as in `advisory lock 42` or `row of jobs (orders)`.
  const lock = lockNameOf(key);
  if (!lock) return undefined;
  // A row that has the end of its lease in `column`.
  if (lock.form === 'lease-row') return forRow(lock.table, lock.column)[mistake];
  // A row without such a column. The advice then uses a column named `expires`.
  if (lock.form === 'record') return forRow(lock.table)[mistake];
  return forSession(lock)[mistake];
};
