/**
 * Describes a candidate as a lock: its keys, its lease and its tenure. Later runs use this
 * description to watch the lock on the servers.
 */

import { type Entry, releaseOf } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { grouped } from '../../../model/grouped.ts';
import { upperMedian } from '../../../model/median.ts';
import { list } from '../../../model/phrases.ts';
import { belongsToSession, keyInWords, lockNameOf } from '../../../model/postgres-lock.ts';
import type { FoundLock, Tenure } from '../../../model/stored/found-lock.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { BACKOFF, BUSY_DELAY, ROUND_TRIP } from '../../../model/tolerances.ts';
import { AGREEING_SHARE } from './confirm-candidate.ts';
import { commonPatternOf } from './key-families.ts';
import { guardsWork } from './key-guards-work.ts';
import { type Candidate, firstExpiryOf, isContested, keysByWorkOf } from './lock-candidates.ts';

/** The traits that a preflight can find for an application. */
export type LockFacts = Omit<LockTraits, 'key' | 'extends' | 'sameValue' | 'fenced'>;

export interface SeenLock {
  readonly lock: FoundLock;
  /** Its key or its pattern, for a sentence. */
  readonly name: string;
  /**
   * The time to live that a holder has left when its work begins. Undefined for a lock of a
   * session, and for one without an expiry.
   */
  readonly lease: Millis | undefined;
  /**
   * The moment at which its key first expired under a dead holder. Until that happens, the time to
   * live may only be there to remove abandoned keys.
   */
  readonly expiredAt: Nanos | undefined;
  readonly endsWithConnection: boolean;
  /** Work was seen to wait for it. */
  readonly guardsWork: boolean;
}

/**
 * A lease is rounded to this, since a server reports only what is left a moment after the grant.
 */
const LEASE_STEP: Millis = 50;

export const toLeaseStep = (time: Millis): Millis =>
  Math.max(1, Math.round(time / LEASE_STEP)) * LEASE_STEP;

const MOST_EXACT_KEYS = 16;

/**
 * How soon after the work an entry must end, to count as given up with it. The surer it is that the
 * holder ended the entry, the longer the limit.
 */
const releaseLimitOf = (entry: Entry): Nanos => {
  if (releaseOf(entry)) return BACKOFF;
  return entry.ended?.what === 'deleted' || entry.created.ephemeral ? BUSY_DELAY : ROUND_TRIP;
};

export const tenureOf = ({ sightings }: Candidate): Tenure => {
  // Each grant is one entry, with the holds that it covered.
  const grants = [...grouped(sightings, ({ entry }) => entry).values()];
  const finishedGrants = grants.filter((holds) =>
    holds.every(({ hold, entry }) => hold.exited?.how === 'done' && entry.ended),
  );
  const promptlyReleasedGrants = finishedGrants.filter(
    ([{ hold, entry }]) => entry.to - hold.to < releaseLimitOf(entry),
  );
  const coversSeveral = grants.length < AGREEING_SHARE * sightings.length;
  // If grants cover several holds each, one prompt release is not enough for the tenure `work`.
  const fewestReleases = coversSeveral ? 2 : 1;
  if (
    promptlyReleasedGrants.length >=
    Math.max(fewestReleases, AGREEING_SHARE * finishedGrants.length)
  )
    return 'work';
  return coversSeveral || finishedGrants.length === 0 ? 'term' : 'period';
};

/** The median time to live that the lock had left when the work began. */
export const leaseOf = ({ sightings }: Candidate): Millis | undefined => {
  const firstHolds = [...grouped(sightings, ({ entry }) => entry).values()].flatMap((ofEntry) =>
    ofEntry.slice(0, 1),
  );
  const remainingTtls = firstHolds.flatMap(({ hold, entry }) => {
    const { at, ttl } =
      entry.updates.findLast((update) => update.at < hold.from) ??
      firstExpiryOf(entry) ??
      entry.created;
    return ttl === undefined || entry.created.ephemeral
      ? []
      : ttl - Math.max(0, nanosToMillis(hold.from - at));
  });
  const usual = upperMedian(remainingTtls);
  return usual === undefined ? undefined : toLeaseStep(usual);
};

/**
 * A single key is its own pattern if it has guarded different work. Several keys get a common
 * pattern, except on PostgreSQL, which can only be watched for locks that are known by name.
 */
const patternOfKeys = (serverKeys: readonly string[], workCount: number): string | undefined => {
  const [first = ''] = serverKeys;
  if (serverKeys.length === 1) return workCount > 1 ? first : undefined;
  return lockNameOf(first) ? undefined : commonPatternOf(serverKeys);
};

export const describeLock = (candidate: Candidate, run: RunState): SeenLock => {
  const { sightings } = candidate;
  const serverKeyByWork = keysByWorkOf(candidate);
  const serverKeys = [...new Set(serverKeyByWork.values())];
  const [first = ''] = serverKeys;
  const postgresLock = lockNameOf(first);
  // The pattern tells later runs the key for work that the preflight has not seen.
  const pattern = candidate.naming ?? patternOfKeys(serverKeys, serverKeyByWork.size);
  const recurs = (work: string): boolean =>
    run.turns.held.filter(({ key, died }) => key === work && !died).length > 1;
  const queries = sightings.flatMap(({ entry }) => entry.created.exchange ?? []);
  // A queue hands out ever new keys: no rival asks for them, and less than half of the work recurs.
  const isQueue =
    serverKeys.length > 1 &&
    !sightings.some((sighting) => isContested(sighting, run)) &&
    2 * [...serverKeyByWork.keys()].filter(recurs).length < serverKeyByWork.size;
  return {
    lock: {
      // Keys are listed by name only for work that recurs, or if no pattern covers them.
      keys: isQueue
        ? []
        : [...serverKeyByWork]
            .filter(([work]) => !pattern || recurs(work))
            .slice(0, MOST_EXACT_KEYS),
      ...(pattern && { pattern }),
      acquires: [...new Set(queries.map(({ shape }) => shape))],
      tenure: tenureOf(candidate),
      ...(isQueue && { isQueue }),
      // The lock is then one field of a hash, whose other fields may be the user's data.
      ...(queries.some(({ shape }) => shape === 'HSETNX') && { isField: true }),
    },
    name: pattern || list(serverKeys.map(keyInWords)),
    lease: leaseOf(candidate),
    expiredAt: sightings.find(
      ({ hold, entry }) => hold.died && entry.ended?.what === 'expired' && firstExpiryOf(entry),
    )?.entry.to,
    endsWithConnection: postgresLock !== undefined && belongsToSession(postgresLock),
    guardsWork: guardsWork(sightings, run),
  };
};
