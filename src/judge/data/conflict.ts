/**
 * Finds the read and the write that decide a race. Two calls *conflict* on a table or key if both
 * write it, and the one that finishes last had read it before the other's write took effect. For
 * example, both find no row with an address, and both insert one.
 *
 * A large application has many harmless conflicts, such as on its sessions. So the evidence must
 * single one out, or none is named. There are two kinds: the tables that the failed invariant
 * names, and the writes that a second call leaves out when it runs after the first.
 *
 * An `Exchange` is a request with its reply, and its *shape* is its text without values.
 */

import {
  doneAt,
  effectOf,
  lastingWrites,
  targetOf,
  touches,
  writesCache,
} from '../../history/call-effects.ts';
import { hasSucceeded, isSqlWork, useOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import { workerOf } from '../../model/workers.ts';
import type { CallMistake } from './call-mistake.ts';
import { type Interleaving, isUsual, nameOf } from './interleaving.ts';
import { despiteRowLocks, locksRows } from './row-locks.ts';

export interface ConflictEvidence {
  /**
   * The text of the invariant that failed, and the names of what the serial check found different.
   */
  readonly invariant: string;
  /** The requests of a second call that ran after the first. Empty if there was none. */
  readonly inTurn: readonly Exchange[];
}

interface Conflict {
  readonly target: string | undefined;
  /** The write that took effect last, and all requests of its call. */
  readonly write: Exchange;
  readonly call: readonly Exchange[];
  /** The reads before it that could not see `otherWrite`. */
  readonly staleReads: readonly Exchange[];
  readonly otherWrite: Exchange;
  readonly otherCall: readonly Exchange[];
}

/** Keeps the items that fit, unless none does. */
const preferring = <Item>(
  items: readonly Item[],
  fits: (item: Item) => boolean,
): readonly Item[] => (items.some(fits) ? items.filter(fits) : items);

/**
 * Whether the rows of a read stayed locked until a write that changes them. Another call that wrote
 * the table meanwhile has then written other rows, as two workers do with `SKIP LOCKED`.
 */
const guards = (read: Exchange, write: Exchange): boolean =>
  locksRows(read) &&
  write.traits.verb !== 'INSERT' &&
  write.reply?.deferred === true &&
  read.connection === write.connection &&
  read.segment === write.segment;

const conflictsOf = (call: readonly Exchange[], otherCall: readonly Exchange[]): Conflict[] => {
  const otherWrites = lastingWrites(otherCall);
  const writes = lastingWrites(call).filter((write) => !writesCache(write, call));
  return writes.flatMap((write) => {
    const target = targetOf(write);
    const reads = call.filter(
      (read) =>
        useOf(read) === 'read' &&
        read.node === write.node &&
        touches(read, target) &&
        read.line < write.line &&
        !guards(read, write),
    );
    const conflicts = otherWrites
      .filter((otherWrite) => target !== undefined && targetOf(otherWrite) === target)
      .flatMap((otherWrite) => {
        const visibleAt = doneAt(effectOf(otherWrite, otherCall));
        const staleReads = reads.filter((read) => doneAt(read) < visibleAt);
        const isLast = doneAt(effectOf(write, call)) >= visibleAt;
        return isLast && staleReads.length > 0
          ? { target, write, call, staleReads, otherWrite, otherCall }
          : [];
      });
    return preferring(conflicts, ({ otherWrite }) => otherWrite.shape === write.shape).slice(0, 1);
  });
};

/** Whether the calls have a conflict in the requests that they usually send. */
export const hasUsualConflict = (calls: Interleaving): boolean =>
  [...conflictsOf(calls.first, calls.rival), ...conflictsOf(calls.rival, calls.first)].some(
    ({ write, staleReads }) =>
      isUsual(write, calls) && staleReads.some((read) => isUsual(read, calls)),
  );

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
  // If a second call has no job in turn, then its request has gone wrong before any job began.
  const isInJob = ({ by }: Exchange): boolean => workerOf(roles, by) !== undefined;
  const hasJobInTurn = inTurn.length === 0 || writesInTurn.some(isInJob);
  const all = preferring(
    [...conflictsOf(first, rival), ...conflictsOf(rival, first)],
    ({ write }) => hasJobInTurn || !isInJob(write),
  );
  // If a second call stops before a read when it runs in turn, an earlier check has stopped it.
  const isReachedInTurn = ({ staleReads }: Conflict): boolean =>
    staleReads.some((read) => inTurn.some(({ shape }) => shape === read.shape));
  const reached = preferring(all, isReachedInTurn);
  const candidates = preferring(reached, isNamed);
  // From its first missing write on, a second call takes another path, so that write decides.
  const leftOut = candidates.find(isLeftOutInTurn);
  if (leftOut) return leftOut;
  // If the invariant names no conflict that a second call reaches, the unreached ones count too.
  // Otherwise a harmless conflict, such as one on a session, could look like the only one.
  const hasNamedConflict = reached.some(isNamed);
  const possible = hasNamedConflict ? candidates : all;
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
  isSqlWork(write) && (write.traits.verb === 'INSERT' || read.traits.aggregates === true);

const adviceOn = (write: Exchange, read: Exchange): string => {
  if (!isSqlWork(write)) {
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

export const decidingRequests = (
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
      ...(rowLocks?.remarks.filter(([request]) => request !== read) ?? []),
      ...shown.flatMap((request) => (request ? [[request, ''] as const] : [])),
      [
        read,
        `too early to see ${whose} write${isTargetShown ? '' : ` to ${conflict.target}`}`,
        'read',
      ],
      [write, 'the conflicting write', 'write'],
    ],
  };
};
