/**
 * Finds the stale read and the harmful write of a trial in which the test has made both calls work
 * on the data at once, by taking a lock away or by holding both back. The order of the queries is
 * the evidence, so a query is marked only if no other fits as well.
 */

import {
  buildsOnStoredValue,
  doneAt,
  effectOf,
  isNamedIn,
  lastingWrites,
  targetOf,
  touches,
} from '../../history/call-effects.ts';
import { useOf } from '../../history/call-queries.ts';
import { locksIn } from '../../history/lock-uses.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Remark } from './call-mistake.ts';
import { remedyOf, type StaleRead } from './choose-remedy.ts';
import { preferring } from './conflict.ts';
import { bothCalls, type Interleaving, nameOf } from './interleaving.ts';
import { shownWithoutComment, writesOfHarm } from './race-cause.ts';
import { remedyInWords } from './remedies.ts';

const MOST_QUERIES_SHOWN = 3;

export interface StaleWrite {
  /** If several writes of a transaction fit, their commit stands for them. */
  readonly write: Exchange;
  /** Undefined if several different reads have missed the other call's writes. */
  readonly read: Exchange | undefined;
  readonly remedy: string | undefined;
  /** They show the reads, and the writes that those have missed. */
  readonly remarks: readonly Remark[];
}

/** A holder may read its row with the same statement that stores its fencing token. */
const returnsRows = (query: Exchange): boolean =>
  useOf(query) === 'read' ||
  query.traits.returnsRows ||
  (query.traits.verb === 'UPDATE' && /\bRETURNING\b/i.test(query.text));

/** Each write of `own` to harmed data, with each earlier read that `other` has outdated by then. */
const staleReadsOf = (
  own: readonly Exchange[],
  other: readonly Exchange[],
  harm: readonly string[],
): StaleRead[] => {
  const locks = locksIn(own);
  const otherWrites = lastingWrites(other)
    .filter((write) => !locks.some(({ key }) => touches(write, key)))
    .map((write) => ({ write, visibleAt: doneAt(effectOf(write, other)) }));
  const candidates = lastingWrites(own)
    .filter((write) => isNamedIn(harm, write))
    .flatMap((write) => {
      const writtenAt = doneAt(effectOf(write, own));
      const reads = own.filter((read) => returnsRows(read) && read.line < write.line);
      return reads.flatMap((read) => {
        const missed = otherWrites
          .filter(({ visibleAt }) => doneAt(read) < visibleAt && visibleAt <= writtenAt)
          .map((otherWrite) => otherWrite.write)
          .filter((otherWrite) => touches(read, targetOf(otherWrite)));
        return missed.length > 0 ? { read, write, missed } : [];
      });
    });
  // A read before the lock is outdated in an ordinary race too, and that has done no harm.
  return [
    ...preferring(candidates, ({ read }) => locks.some(({ acquire }) => acquire.line < read.line)),
  ];
};

/** @param harm the invariant that has failed, and the columns and tables that differ */
export const staleWriteIn = (
  calls: Interleaving,
  harm: readonly string[],
): StaleWrite | undefined => {
  const { first, rival } = calls;
  const all = [...staleReadsOf(first, rival, harm), ...staleReadsOf(rival, first, harm)];
  const candidates = preferring(all, ({ read, write }) => touches(read, targetOf(write)));
  const chosen = candidates.findLast(({ write }) => write === candidates[0]?.write);
  if (!chosen) return undefined;
  const { write, missed } = chosen;
  // An increment takes no value from a read of its row, so any other read may have decided on it.
  const reads = (buildsOnStoredValue(write) ? all : candidates)
    .filter((other) => other.write === write)
    .map(({ read }) => read);
  const read = reads.every(({ shape }) => shape === chosen.read.shape) ? chosen.read : undefined;
  const missedWrite = preferring(missed, ({ shape }) => shape === write.shape).at(-1) as Exchange;
  const comment = `too early to see ${nameOf(missedWrite.by, calls)}'s write`;
  const own = first.includes(write) ? first : rival;
  const commits = [missedWrite, write].map((query) => effectOf(query, bothCalls(calls)));
  // Values are not recorded, so of two writes to one column, either may have hit the harmed row.
  const alike = candidates
    .map((other) => other.write)
    .filter((other) => targetOf(other) === targetOf(write));
  const isAmbiguous = alike.some(({ shape }) => shape !== write.shape);
  const remedy = read && remedyOf(chosen, { ...calls, first: own });
  return {
    write: isAmbiguous ? effectOf(write, own) : write,
    read,
    remedy: remedy && remedyInWords(remedy),
    remarks: [
      ...shownWithoutComment([
        ...writesOfHarm(calls, harm),
        missedWrite,
        ...alike.slice(0, MOST_QUERIES_SHOWN),
        ...commits,
      ]),
      ...reads
        .slice(-MOST_QUERIES_SHOWN)
        .map((stale): Remark => (stale === read ? [stale, comment, 'read'] : [stale, comment])),
    ],
  };
};
