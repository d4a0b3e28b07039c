/** The transactions in which a store reads and writes a PostgreSQL database. */

import type { Millis } from '../../../model/time.ts';
import { betweenTransactions } from '../../between-transactions.ts';
import { STATEMENT_LIMIT } from '../../store.ts';
import type { Session } from './session.ts';

/**
 * With `row_security` off, a query fails if a policy would hide rows from it. Otherwise such a
 * table would look empty, and most invariants would hold.
 */
export const TRANSACTION_SETTINGS = [
  `set local statement_timeout = ${STATEMENT_LIMIT}`,
  'set local row_security = off',
];

/**
 * A session looks for a deadlock after it has waited for a second, and fails if it finds one. We
 * give up much sooner, so a deadlock with us never fails a transaction of the application.
 */
const LOCK_TIMEOUT: Millis = 50;
/** Planning, compiling or starting workers for each scan would take longer than the scan. */
const QUICK_SCANS = [
  'set local plan_cache_mode = force_generic_plan',
  'set local jit = off',
  'set local max_parallel_workers_per_gather = 0',
];
const EXACT_FLOATS = 'set local extra_float_digits = 3';

/** The codes of a lock timeout, a deadlock, and a row that has changed since the snapshot. */
const CONFLICTS = ['55P03', '40P01', '40001'];

/** Whether a transaction of the application has caused the error, so that a retry may succeed. */
export const isConflict = (error: unknown): boolean =>
  CONFLICTS.includes((error as { code?: string }).code ?? '');

/**
 * Runs `work` in a transaction that gives up at a lock. At the level REPEATABLE READ, the first
 * query of `work` takes the snapshot. A LOCK TABLE before it does not.
 */
export const inShortTransaction = async <T>(
  session: Session,
  level: 'repeatable read' | 'read committed',
  work: () => Promise<T>,
): Promise<T> => {
  try {
    session.enqueue(
      `begin isolation level ${level}`,
      ...TRANSACTION_SETTINGS,
      `set local lock_timeout = ${LOCK_TIMEOUT}`,
      ...QUICK_SCANS,
      EXACT_FLOATS,
    );
    const result = await work();
    await session.query('commit');
    return result;
  } catch (error) {
    await session.query('rollback').catch(() => {}); // the first error has the reason
    throw error;
  }
};

/** All statements of `work` see the same snapshot of the data. It is repeated after a conflict. */
export const withSnapshot = <T>(session: Session, work: () => Promise<T>): Promise<T> =>
  betweenTransactions(() => inShortTransaction(session, 'repeatable read', work), isConflict);
