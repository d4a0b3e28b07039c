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

/** Whether `call` writes last in a conflict whose read and write it usually sends. */
const writesLastInConflict = (
  call: readonly Exchange[],
  otherCall: readonly Exchange[],
  calls: Interleaving,
): boolean => {
  const otherWrites = lastingWrites(otherCall);
  const writes = lastingWrites(call).filter((write) => !writesCache(write, call));
  return writes.some((write) => {
    const target = targetOf(write);
    if (target === undefined || !isUsual(write, calls)) return false;
    const reads = call.filter(
      (read) =>
        useOf(read) === 'read' &&
        serverOf(read) === serverOf(write) &&
        touches(read, target) &&
        read.line < write.line &&
        !keepsRowsLocked(read, write) &&
        isUsual(read, calls),
    );
    return otherWrites
      .filter((otherWrite) => targetOf(otherWrite) === target)
      .map((otherWrite) => doneAt(effectOf(otherWrite, otherCall)))
      .filter((visibleAt) => doneAt(effectOf(write, call)) >= visibleAt)
      .some((visibleAt) => reads.some((read) => doneAt(read) < visibleAt));
  });
};

/** Whether the calls have a conflict in the queries that they usually send. */
export const hasUsualConflict = (calls: Interleaving): boolean =>
  writesLastInConflict(calls.first, calls.rival, calls) ||
  writesLastInConflict(calls.rival, calls.first, calls);
