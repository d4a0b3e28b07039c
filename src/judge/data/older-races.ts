/**
 * Explains the races in the histories of older versions, which made no experiments on the cause. It
 * infers one from the order of the queries, and may be wrong. It stays as it is, so that a stored
 * run keeps its explanation. New runs use race-cause.ts.
 */

import { effectOf, lastingWrites, targetOf } from '../../history/call-effects.ts';
import { hasSucceeded, isSql, locksRows, usesRows } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { workerOf } from '../../model/workers.ts';
import type { CallMistake } from './call-mistake.ts';
import { type Conflict, conflictsOf, preferring } from './conflict.ts';
import { bothCalls, type Interleaving, nameOf, type Race } from './interleaving.ts';
import { mistakeOfLock } from './lock-mistakes.ts';
import {
  announcedBeforeCommit,
  checkInOneStatement,
  sharedConnection,
} from './transaction-mistakes.ts';

export interface ConflictEvidence {
  /**
   * The text of the invariant that failed, and the names of what the serial check found different.
   */
  readonly invariant: string;
  /** The queries of a second call that ran after the first. Empty if there was none. */
  readonly inTurn: readonly Exchange[];
}

/** A worker that claims its job with `SKIP LOCKED` does not mean to wait for another one. */
const waitsForRows = (read: Exchange): boolean => locksRows(read) && !read.traits.skipsLocked;

/** The history does not show which of these reasons applies, so none is named as the cause. */
const ADVICE_DESPITE_LOCKS =
  'Both requests already lock a row with FOR UPDATE, and that did not prevent the race. Make sure that they lock the same row, in the same transaction as the write. Read what you check in a separate statement after the lock, because a statement may see the data as it was before it waited. Under REPEATABLE READ, later statements may see old data too, so use READ COMMITTED. Or enforce your rule with a constraint, such as a unique index.';

/** Undefined unless both calls have locked rows. Its proof shows those reads. */
const despiteRowLocks = ({ first, rival }: Interleaving): CallMistake | undefined => {
  const reads = [first, rival].flatMap((call) => call.find(waitsForRows) ?? []);
  return reads.length < 2
    ? undefined
    : { advice: ADVICE_DESPITE_LOCKS, remarks: reads.map((read) => [read, ''] as const) };
};

/**
 * Narrows the conflicts down to the one that has caused the failure. Undefined if none stands out.
 */
const decisiveConflict = (
  { first, rival, roles = [] }: Interleaving,
  { invariant, inTurn }: ConflictEvidence,
): Conflict | undefined => {
  const words = invariant.toLowerCase().split(/[^\w:.-]+|\./);
  const isNamed = ({ target }: Pick<Conflict, 'target'>): boolean =>
    words.includes(target?.toLowerCase() ?? ' ');
  const writesInTurn = lastingWrites(inTurn);
  const isLeftOutInTurn = ({ write }: Conflict): boolean =>
    inTurn.length > 0 && !writesInTurn.some(({ shape }) => shape === write.shape);
  // If a second call in turn gets no job at all, the race went wrong in web, before any job began.
  const isInJob = ({ by }: Exchange): boolean => workerOf(roles, by) !== undefined;
  const hasJobInTurn = inTurn.length === 0 || writesInTurn.some(isInJob);
  const conflicts = preferring(
    [...conflictsOf(first, rival), ...conflictsOf(rival, first)],
    ({ write }) => hasJobInTurn || !isInJob(write),
  );
  // Prefer a conflict whose read is also sent when the calls run in turn. If it is not, an earlier
  // check has stopped the second call, and that check is the better suspect.
  const isReachedInTurn = ({ staleReads }: Conflict): boolean =>
    staleReads.some((read) => inTurn.some(({ shape }) => shape === read.shape));
  const reached = preferring(conflicts, isReachedInTurn);
  const candidates = preferring(reached, isNamed);
  // The first write that a second call leaves out when it runs in turn is where the race took the
  // wrong path.
  const leftOut = candidates.find(isLeftOutInTurn);
  if (leftOut) return leftOut;
  // If the invariant names no conflict that a second call reaches, the unreached ones count too.
  // Otherwise a harmless conflict, such as one on a session, could look like the only one.
  const hasNamedConflict = reached.some(isNamed);
  const possible = hasNamedConflict ? candidates : conflicts;
  const isOnlyTarget = new Set(possible.map(({ target }) => target)).size === 1;
  // The invariant is about other writes, and nothing connects the conflict with those.
  const isBesideThePoint =
    !hasNamedConflict && lastingWrites(first).some((write) => isNamed({ target: targetOf(write) }));
  return isOnlyTarget && !isBesideThePoint ? candidates[0] : undefined;
};

/**
 * The read on which the write depends. The best sign is that it gets another kind of reply when the
 * calls run in turn, and the next that it counts or sums rows. A write to an existing row depends
 * on a read that has found a row, and not on a check for duplicates that has found none.
 */
const decisiveRead = (
  { staleReads, write }: Conflict,
  { inTurn }: ConflictEvidence,
): Exchange | undefined => {
  const repliesInTurn = (read: Exchange): (string | undefined)[] =>
    inTurn.filter(({ shape }) => shape === read.shape).map(({ reply }) => reply?.text);
  const sentInTurn = preferring(staleReads, (read) => repliesInTurn(read).length > 0);
  const differing = preferring(
    sentInTurn,
    (read) => !repliesInTurn(read).includes(read.reply?.text),
  );
  const fitting = preferring(
    differing,
    (read) => write.traits.verb === 'INSERT' || hasSucceeded(read),
  );
  return preferring(fitting, ({ traits }) => traits.aggregates === true).at(-1);
};

/** Whether locking the rows of this read cannot help, so that another row has to be locked. */
const needsParentRow = (write: Exchange, read: Exchange): boolean =>
  usesRows(write) && (write.traits.verb === 'INSERT' || read.traits.aggregates === true);

const adviceOn = (write: Exchange, read: Exchange): string => {
  if (write.traits.isOnDocuments) return ADVICE_WITHOUT_SQL;
  if (!usesRows(write)) {
    return 'Read and write in one step: with an atomic command such as INCR or SET NX, with a Lua script, or between WATCH and EXEC.';
  }
  if (write.traits.verb === 'INSERT') {
    return 'Both requests checked for the row before either had inserted it, and a row that does not exist yet cannot be locked. Add a unique index or another constraint. Or first lock a row that both requests need, such as the parent row.';
  }
  if (read.traits.aggregates) {
    return 'Both requests counted or summed rows before either had written, and such a query cannot lock its result. First lock a row that both requests need, such as the parent row, or add a constraint.';
  }
  return locksRows(read)
    ? 'The read locks its rows, but that row lock had ended before the write. Put the read and the write into one transaction.'
    : 'Both requests read the row before either had changed it. Read it with SELECT … FOR UPDATE in the same transaction as the write. Or put the value that was read into the WHERE clause of the write, and check that the write changed a row.';
};

export const decidingQueries = (
  calls: Interleaving,
  evidence: ConflictEvidence,
): CallMistake | undefined => {
  const conflict = decisiveConflict(calls, evidence);
  const read = conflict && decisiveRead(conflict, evidence);
  if (!conflict || !read) return undefined;
  const { write, call, otherWrite, otherCall } = conflict;
  const otherRead = otherCall.findLast(
    ({ shape, line }) => shape === read.shape && line < otherWrite.line,
  );
  const whose =
    otherWrite.by === write.by ? "the other request's" : `${nameOf(otherWrite.by, calls)}'s`;
  // The table may be in a join, which the recorded text of a long query leaves out.
  const isTargetShown = targetOf(read) === conflict.target;
  const shown = [otherRead, otherWrite, effectOf(otherWrite, otherCall), effectOf(write, call)];
  const rowLocks = needsParentRow(write, read) ? despiteRowLocks(calls) : undefined;
  return {
    advice: rowLocks?.advice ?? adviceOn(write, read),
    remarks: [
      ...(rowLocks?.remarks.filter(([query]) => query !== read) ?? []),
      ...shown.flatMap((query) => (query ? [[query, ''] as const] : [])),
      [
        read,
        `too early to see ${whose} write${isTargetShown ? '' : ` to ${conflict.target}`}`,
        'read',
      ],
      [write, 'the conflicting write', 'write'],
    ],
  };
};

const ADVICE_WITHOUT_SQL =
  'Let no other request come between a read and the write that depends on it. Use an atomic or conditional write of your store, a unique index, or a lock around both.';

/** The most specific mistake that the queries of two overlapping calls prove. */
export const mistakeOfOlderRace = (
  race: Race,
  calls: Interleaving,
  run: RunState,
  evidence: ConflictEvidence,
): Partial<CallMistake> | undefined =>
  sharedConnection(race, run) ??
  // The rules on locks must know which call has sent each query.
  (calls.isOneInstance ? undefined : mistakeOfLock(calls)) ??
  announcedBeforeCommit(calls) ??
  checkInOneStatement(calls) ??
  decidingQueries(calls, evidence) ??
  despiteRowLocks(calls) ??
  (bothCalls(calls).some(isSql) ? undefined : { advice: ADVICE_WITHOUT_SQL });
