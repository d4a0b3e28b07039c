/**
 * Finds the conflicts of two calls. They *conflict* on a table or key if both write it, and the one
 * that finishes last had read it before the other's write took effect. For example, both find no
 * row with an address, and both insert one. A conflict may be harmless, so it names no cause.
 */

import {
  doneAt,
  effectOf,
  lastingWrites,
  shareTransaction,
  targetOf,
  touches,
  writesCache,
} from '../../history/call-effects.ts';
import { locksRows, useOf } from '../../history/call-queries.ts';
import { type Exchange, serverOf } from '../../history/traffic.ts';
import { type Interleaving, isUsual } from './interleaving.ts';

export interface Conflict {
  readonly target: string | undefined;
  /** The write that took effect last, and all queries of its call. */
  readonly write: Exchange;
  readonly call: readonly Exchange[];
  /** The reads before it that could not see `otherWrite`. */
  readonly staleReads: readonly Exchange[];
  readonly otherWrite: Exchange;
  readonly otherCall: readonly Exchange[];
}

/** Keeps the items that fit, unless none does. */
export const preferring = <Item>(
  items: readonly Item[],
  fits: (item: Item) => boolean,
): readonly Item[] => (items.some(fits) ? items.filter(fits) : items);

/**
 * Whether the rows of a read stayed locked until a write in the same transaction changed them.
 * Another call that wrote the table meanwhile has then written other rows, as two workers do with
 * `SKIP LOCKED`.
 */
const keepsRowsLocked = (read: Exchange, write: Exchange): boolean =>
  locksRows(read) &&
  write.traits.verb !== 'INSERT' &&
  write.reply?.deferred === true &&
  shareTransaction(read, write);

/** The conflicts in which `call` writes last, at most one for each of its writes. */
export const conflictsOf = (
  call: readonly Exchange[],
  otherCall: readonly Exchange[],
): Conflict[] => {
  const otherWrites = lastingWrites(otherCall);
  const writes = lastingWrites(call).filter((write) => !writesCache(write, call));
  return writes.flatMap((write) => {
    const target = targetOf(write);
    const reads = call.filter(
      (read) =>
        useOf(read) === 'read' &&
        serverOf(read) === serverOf(write) &&
        touches(read, target) &&
        read.line < write.line &&
        !keepsRowsLocked(read, write),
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

/** Whether the calls have a conflict in the queries that they usually send. */
export const hasUsualConflict = (calls: Interleaving): boolean =>
  [...conflictsOf(calls.first, calls.rival), ...conflictsOf(calls.rival, calls.first)].some(
    ({ write, staleReads }) =>
      isUsual(write, calls) && staleReads.some((read) => isUsual(read, calls)),
  );
