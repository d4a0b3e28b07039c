/**
 * Repeats a read or a restore of an SQL database until it fits between the transactions of the
 * application, whose background jobs keep running. An attempt gives up as soon as a lock is in its
 * way. If it waited while it held other locks, the server might end the deadlock by failing the
 * application.
 */

import { abortedAfter, pause } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import { STATEMENT_LIMIT } from './store.ts';

/** How long we hope for a moment in which the application is not writing. */
const PATIENCE: Millis = 2_000;
/**
 * Pauses are random, so that the attempts do not keep step with a job that has a fixed interval.
 */
const LONGEST_PAUSE: Millis = 10;

export interface Attempt {
  /** How many attempts have failed so far. */
  readonly failures: number;
  /**
   * The application has left no gap between its transactions for `PATIENCE`, so this attempt must
   * make do without one.
   */
  readonly isOverdue: boolean;
}

/**
 * `work` must roll back when it fails. `isConflict` recognises the errors that a lock of the
 * application causes.
 * @throws any other error at once, and a conflict after `STATEMENT_LIMIT`
 */
export const betweenTransactions = async <T>(
  work: (attempt: Attempt) => Promise<T>,
  isConflict: (error: unknown) => boolean,
): Promise<T> => {
  const overdue = abortedAfter(PATIENCE);
  const late = abortedAfter(STATEMENT_LIMIT);
  for (let failures = 0; ; failures += 1) {
    try {
      return await work({ failures, isOverdue: overdue.aborted });
    } catch (error) {
      if (!isConflict(error) || late.aborted) throw error;
    }
    await pause(Math.random() * LONGEST_PAUSE);
  }
};
