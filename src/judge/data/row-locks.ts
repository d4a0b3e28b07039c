/**
 * Recognises reads that lock their rows, such as `SELECT … FOR UPDATE`. The usual advice on a race
 * is to add such a read, which is no help to an application that has one already.
 */

import type { Exchange } from '../../history/traffic.ts';
import type { CallMistake } from './call-mistake.ts';
import type { Interleaving } from './interleaving.ts';

export const locksRows = ({ traits }: Exchange): boolean => traits.rowLock === 'update';

/** A worker that claims its job with `SKIP LOCKED` does not mean to wait for another one. */
const waitsForRows = (read: Exchange): boolean => locksRows(read) && !read.traits.skipsLocked;

/** The history does not show which of these reasons applies, so none is named as the cause. */
const ADVICE =
  'Both requests already lock a row with FOR UPDATE, and that did not prevent the race. Make sure that they lock the same row, in the same transaction as the write. Read what you check in a separate statement after the lock, because a statement may see the data as it was before it waited. Under REPEATABLE READ, later statements may see old data too, so use READ COMMITTED. Or enforce your rule with a constraint, such as a unique index.';

/** Undefined unless both calls have locked rows. Its proof shows those reads. */
export const despiteRowLocks = ({ first, rival }: Interleaving): CallMistake | undefined => {
  const reads = [first, rival].flatMap((call) => call.find(waitsForRows) ?? []);
  return reads.length < 2
    ? undefined
    : { advice: ADVICE, remarks: reads.map((read) => [read, ''] as const) };
};
