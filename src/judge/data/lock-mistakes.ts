/**
 * Names the mistake in the use of a lock that is behind a broken invariant, where the order of the
 * queries proves it: the instances lock different keys, release the lock before they commit, or
 * read before they lock. It also finds the write of a holder that went on after its lock had ended.
 */

import { doneAt, effectOf, targetOf } from '../../history/call-effects.ts';
import { hasSucceeded, useOf } from '../../history/call-queries.ts';
import { locksIn } from '../../history/lock-uses.ts';
import { type Exchange, serverOf } from '../../history/traffic.ts';
import type { CallMistake } from './call-mistake.ts';
import type { Interleaving } from './interleaving.ts';

/** Whether both queries are about the same table or key, on the same server. */
const haveSameTarget = (query: Exchange, other: Exchange): boolean =>
  serverOf(query) === serverOf(other) &&
  targetOf(query) !== undefined &&
  targetOf(query) === targetOf(other);

/** The successful writes of a call, without those of its locks. */
const dataWrites = (queries: readonly Exchange[]): Exchange[] => {
  const locks = locksIn(queries);
  return queries.filter(
    (query) =>
      useOf(query) === 'write' &&
      hasSucceeded(query) &&
      !locks.some(({ acquire }) => haveSameTarget(acquire, query)),
  );
};

const readsOf = (write: Exchange, queries: readonly Exchange[]): Exchange[] =>
  queries.filter((query) => useOf(query) === 'read' && haveSameTarget(query, write));

/** Looks for one mistake in the queries of the call `own`. Each rule is tried both ways round. */
type Rule = (own: readonly Exchange[], other: readonly Exchange[]) => CallMistake[];

/** Both calls took a lock, but they have no key in common, so neither kept the other out. */
export const differentKeys: Rule = (own, other) => {
  const locks = locksIn(own);
  const otherLocks = locksIn(other);
  const [lock] = locks;
  const [otherLock] = otherLocks;
  if (
    !lock ||
    !otherLock ||
    locks.some(({ key }) => otherLocks.some((candidate) => candidate.key === key))
  ) {
    return [];
  }
  return [
    {
      title: 'The instances lock different keys',
      advice:
        'Build the key only from the identity of the data that it guards. Leave out whatever names a process, a host or a request.',
      remarks: [
        [lock.acquire, 'one key'],
        [otherLock.acquire, 'another key'],
      ],
    },
  ];
};

/** `own` released its lock before its write took effect, and `other` read the old data between. */
export const releaseBeforeCommit: Rule = (own, other) =>
  locksIn(own).flatMap(({ acquire, release }) =>
    dataWrites(own).flatMap((write): CallMistake[] => {
      const commit = effectOf(write, own);
      // A lock without a release ends with its transaction, and so never before the commit.
      const releasesTooEarly = release && write.line >= acquire.line && commit.line >= release.line;
      if (!releasesTooEarly) return [];
      const read = readsOf(write, other).find(
        (query) => doneAt(query) > release.at && doneAt(query) < doneAt(commit),
      );
      if (!read) return [];
      return [
        {
          title: `It releases its lock before it ${commit === write ? 'writes' : 'commits'}`,
          advice:
            commit === write
              ? 'Keep the lock from the first read until after the last write.'
              : 'Take the lock outside the transaction, and release it only after the commit.',
          remarks: [
            [release, 'releases the lock'],
            [read, 'reads the old data', 'read'],
            [commit, 'too late', 'write'],
          ],
        },
      ];
    }),
  );

export const READ_BEFORE_LOCK = {
  title: 'It reads before it locks',
  advice:
    'Read the data after the lock is granted. An ORM may need to be told to load the row again.',
};

/**
 * `own` read the data, `other` changed it, and only then did `own` get the lock. It went on to
 * write without reading the data again.
 */
const readsBeforeLock = (own: readonly Exchange[], other: readonly Exchange[]): boolean =>
  locksIn(own).some(({ acquire }) =>
    dataWrites(other).some((write) => {
      const hasStaleRead = readsOf(write, own).some(
        (query) => query.line < acquire.line && doneAt(query) < doneAt(effectOf(write, other)),
      );
      const nextWrite = dataWrites(own).find(({ line }) => line > acquire.line);
      if (!hasStaleRead || !nextWrite || write.at > doneAt(acquire)) return false;
      return !readsOf(write, own).some(({ line }) => line > acquire.line && line < nextWrite.line);
    }),
  );

const misusesLock = (own: readonly Exchange[], other: readonly Exchange[]): boolean =>
  [differentKeys, releaseBeforeCommit].some((rule) => rule(own, other).length > 0) ||
  readsBeforeLock(own, other);

export const hasMistakeOfLock = ({ first, rival }: Interleaving): boolean =>
  misusesLock(first, rival) || misusesLock(rival, first);

/**
 * Whether this write certainly changes data, and not the lock. A table in which the rival's write
 * was refused may hold the lock, so a write to it may be the release. A query of unknown use, such
 * as a script, may be the release too.
 */
export const isSurelyData = (write: Exchange, { rival }: Interleaving): boolean =>
  useOf(write) !== 'unknown' &&
  !rival.some(
    (query) => useOf(query) === 'write' && !hasSucceeded(query) && haveSameTarget(query, write),
  );

/** The first write of the first call that took effect after the held query was let through. */
export const lateWrite = ({ first }: Interleaving, held: Exchange): Exchange | undefined => {
  // A write before the held query takes effect only with its commit, which may come after it.
  const writes = dataWrites(first).map((query) =>
    query.line < held.line ? effectOf(query, first) : query,
  );
  // A script or a stored function may write too, unless it is known to be the release of a lock.
  const releases = locksIn(first).map(({ release }) => release);
  const ofUnknownUse = first.filter(
    (query) => useOf(query) === 'unknown' && !releases.includes(query),
  );
  return [...writes, ...ofUnknownUse].find(
    (query) => query.line >= held.line && hasSucceeded(query),
  );
};

/**
 * A conditional write, such as one with a fencing token, that worked for the rival and changed
 * nothing for the first call. That call ignored the refusal, and went on to the write `late`.
 */
export const ignoredRefusal = (
  { first, rival }: Interleaving,
  held: Exchange,
  late: Exchange,
): Exchange | undefined =>
  first.find(
    ({ line, reply, shape }) =>
      line >= held.line &&
      line < late.line &&
      reply?.refused &&
      dataWrites(rival).some((query) => query.shape === shape),
  );
