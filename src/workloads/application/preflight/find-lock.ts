/**
 * Finds out which of the things that an application writes to its servers is its lock, from the
 * record of its preflight.
 *
 * The lock is the entry that a holder creates before its work, that lasts through the work, and
 * that the next holder of the same work takes. For example, if `lock:order-7` exists during every
 * hold of `order-7`, the lock is `lock:*`.
 *
 * `findLock` lists the candidates (lock-candidates.ts). It drops one if the holds do not confirm it
 * (confirm-candidate.ts), or if no work has waited for its key (key-guards-work.ts). It then ranks
 * the rest, and returns the description of the best (describe-lock.ts).
 */

import { releaseOf, renewalsOf } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasPhases } from '../../../model/found-lock.ts';
import { upperMedian } from '../../../model/median.ts';
import { isConfirmed } from './confirm-candidate.ts';
import { describeLock, leaseOf, type SeenLock, tenureOf } from './describe-lock.ts';
import type { Sighting } from './key-guards-work.ts';
import {
  type Candidate,
  candidatesIn,
  firstExpiryOf,
  isContested,
  isLockEntry,
  isNamedAfterWork,
  keysByWorkOf,
} from './lock-candidates.ts';
import { overlapsAny } from './pace.ts';

/**
 * A lock is normally taken with one conditional query, but a faulty one may check and write in two.
 * It is then a plain key that rivals read, and that has a lease or is removed. Lists and sets do
 * not count, since all instances use those anyway.
 */
const mayBeLock = (sighting: Sighting, run: RunState): boolean => {
  const { created, ended } = sighting.entry;
  const hasEnd = firstExpiryOf(sighting.entry) !== undefined || ended?.what === 'deleted';
  // `created.entry` is set for a field or a member, and `adds` marks a write such as INCR or RPUSH.
  const isPlainKey = created.entry === undefined && !created.adds;
  return isLockEntry(sighting) || (isPlainKey && hasEnd && isContested(sighting, run));
};

/**
 * Whether its owner releases or renews the entry. A key that is left to expire may be a mere timer,
 * such as that of a queue's check for stalled jobs.
 */
const isReleasedOrRenewed = ({ entry }: Sighting): boolean =>
  releaseOf(entry) !== undefined || renewalsOf(entry).length > 1;

/**
 * Whether the keys are the records that a queue keeps for its jobs, and no locks. The sender, the
 * worker and the queue's clean-up all write such a record. It has no lease, and it outlasts the
 * work or was set without a condition.
 */
const isRecordOfJobs = (candidate: Candidate): boolean => {
  const { sightings } = candidate;
  const isLeased = ({ hold, entry }: Sighting): boolean =>
    entry.created.ephemeral === true || (firstExpiryOf(entry)?.earliestAt ?? NEVER) < hold.to;
  const isGivenBack =
    sightings.every(isLockEntry) && sightings.some(({ entry }) => releaseOf(entry));
  const hasKeyPerHold =
    new Set(keysByWorkOf(candidate).values()).size > Math.max(2, sightings.length / 2);
  const areMostUnleased = 2 * sightings.filter(isLeased).length < sightings.length;
  return hasKeyPerHold && !isGivenBack && areMostUnleased;
};

/**
 * The scores by which candidates are ranked: higher is better, and an earlier score outweighs all
 * later ones.
 */
const scoresOf = (candidate: Candidate, run: RunState): number[] => {
  const { sightings } = candidate;
  return [
    Number(sightings.some(isLockEntry)),
    // Rivals ask for the lock itself, but never get as far as a marker that is set under it.
    Number(
      sightings.some((sighting) => isReleasedOrRenewed(sighting) && isContested(sighting, run)),
    ),
    Number(tenureOf(candidate) === 'work'),
    Number(candidate.naming !== undefined),
    Number(sightings.some((sighting) => isContested(sighting, run))),
    Number(sightings.every(isNamedAfterWork)),
    // Of nested locks, the outer one wins, which was taken longest before the work.
    upperMedian(sightings.map(({ hold, entry }) => hold.from - entry.created.earliestAt)) ?? 0,
    // If a database row has several timestamps, the earliest is taken for the end of the lease. So
    // the shorter lease wins.
    -(leaseOf(candidate) ?? 0),
  ];
};

/** Sorts the better candidate first. The first score that differs decides. */
const compareScores = (a: readonly number[], b: readonly number[]): number =>
  b.map((score, index) => score - (a[index] ?? 0)).find(Boolean) ?? 0;

/** Whether a dead instance still has some lock, which need not be that of its work. */
export const hasLeftLock = (instance: string, { entries }: RunState): boolean =>
  entries.open.some((entry) => entry.owner === instance && isLockEntry({ entry }));

/**
 * Whether the key is used as a lock is, and has failed: each holder takes it for one piece of work,
 * and yet that work was done twice at once. No work waits for such a key, but its queries explain
 * the overlap. A queue's keys are left out, since the record of a job is used in the same way.
 */
const isBrokenLock = ({ sightings }: Candidate, { lock }: SeenLock, run: RunState): boolean =>
  hasPhases(lock) && sightings.some(({ hold }) => overlapsAny(hold, run.turns.held));

interface Search {
  /** The keys that the user has named. */
  readonly pattern?: string | undefined;
  /** Only one instance has run, so no work can have waited for a key. */
  readonly isAlone?: boolean;
  /**
   * A key that is named after its work, such as `lock:order-7` for `order-7`, needs no second hold
   * to confirm it. This is only used together with `isAlone`.
   */
  readonly trustsNames?: boolean;
}

export const findLock = (
  run: RunState,
  { pattern = '*', isAlone = false, trustsNames = false }: Search = {},
): SeenLock | undefined => {
  const candidates = candidatesIn(run, pattern, trustsNames);
  // The record of a finished job stays, and so lasts through its worker's later jobs as a leader's
  // lock would. So no candidate may have such a key.
  const jobRecordKeys = new Set(
    candidates.filter(isRecordOfJobs).flatMap((candidate) => [...keysByWorkOf(candidate).values()]),
  );
  // With a single instance, no rival can confirm a key, so its name or its release must.
  const isNamedOrReleased = ({ naming, sightings }: Candidate): boolean =>
    naming !== undefined || sightings.some(({ entry }) => releaseOf(entry));
  const [best] = candidates
    .filter((candidate) => !trustsNames || isNamedOrReleased(candidate))
    .filter(
      (candidate) =>
        isConfirmed(candidate, run) &&
        !candidate.sightings.some(({ entry }) => jobRecordKeys.has(entry.key)),
    )
    .filter(({ sightings }) => sightings.some((sighting) => mayBeLock(sighting, run)))
    .map((candidate) => ({ candidate, found: describeLock(candidate, run) }))
    .filter(
      ({ candidate, found }) => isAlone || found.guardsWork || isBrokenLock(candidate, found, run),
    )
    .map(({ candidate, found }) => ({ found, scores: scoresOf(candidate, run) }))
    .toSorted((a, b) => compareScores(a.scores, b.scores));
  return best?.found;
};
