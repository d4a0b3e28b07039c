/**
 * Finds out which of the things that an application writes to its servers is its lock, from the
 * record of its preflight.
 *
 * The lock is the entry that a holder creates before its work, that lasts through the work, and
 * that the next holder of the same work takes. For example, if `lock:order-7` exists during every
 * hold of `order-7`, the lock is `lock:*`.
 *
 * `findLock`, at the end, pairs each hold with its holder's entries, groups these sightings into
 * candidates by the form of their keys, and ranks the candidates. It drops a candidate if the holds
 * do not confirm it, or if no work has waited for its key (key-guards-work.ts).
 */

import { type Entry, releaseOf, renewalsOf } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Change } from '../../../history/traffic.ts';
import type { HeldTurn } from '../../../history/turns.ts';
import { type FoundLock, hasPhases, type Tenure } from '../../../model/found-lock.ts';
import { grouped } from '../../../model/grouped.ts';
import { namingsIn } from '../../../model/job-lock.ts';
import { upperMedian } from '../../../model/median.ts';
import { list } from '../../../model/phrases.ts';
import { belongsToSession, keyInWords, lockNameOf } from '../../../model/postgres-lock.ts';
import { matchesPattern } from '../../../model/service.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import {
  BACKOFF,
  BUSY_DELAY,
  OUTPUT_DELAY,
  RECORDING_LAG,
  ROUND_TRIP,
} from '../../../model/tolerances.ts';
import { guardsWork, rivalQueriesFor, type Sighting } from './key-guards-work.ts';
import { commonPatternOf, mayExclude } from './lock-forms.ts';

/** The sightings of keys of one form, such as `order:*`. */
interface Candidate {
  readonly sightings: readonly Sighting[];
  /**
   * The pattern by which all its keys are named after their work, such as `lock:*`. It is set only
   * if the search has the option `trustsNames`.
   */
  readonly naming: string | undefined;
}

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
   * When its time to live first ran out under a dead holder. Until that happens, the time to live
   * may only be there to remove abandoned keys.
   */
  readonly expiredAt: Nanos | undefined;
  readonly endsWithConnection: boolean;
  /** Work was seen to wait for it. */
  readonly guardsWork: boolean;
}

/**
 * The share of holds that must agree. It is not all, since a bug may take the lock from some
 * holders before their work begins.
 */
const AGREEING_SHARE = 0.75;
/**
 * A lease is rounded to this, since a server reports only what is left a moment after the grant.
 */
const LEASE_STEP: Millis = 50;
const MOST_EXACT_KEYS = 16;
/** A part of a key that varies: a word with a digit in it, or a UUID. */
const ID = /[\p{L}\p{N}]*\p{N}[\p{L}\p{N}]*(?:-[\da-f]+\b)*/gu;

/** The entry's key, with `*` for the name of the work and for IDs. */
const formOf = ({ hold: { asker, key: work }, entry: { key } }: Sighting): string => {
  // For the work `order-7`, the key `lock:order-7` has the prefix `lock:` and an empty suffix.
  const naming = namingsIn([key], { writer: asker, key: work }).find(
    ({ namedBy }) => namedBy === 'key',
  );
  return (naming ? `${naming.prefix}*${naming.suffix}` : key).replaceAll(ID, '*');
};

/** Entries whose writer is not known are listed under this owner. */
const UNKNOWN_OWNER = '';

const sightingsOf = (hold: HeldTurn, { entries }: RunState): Sighting[] => {
  // A change may be recorded late, so an entry counts if it can have been created before the hold.
  const createdBefore = entries
    .ofProcess(hold.process, hold.from, hold.from + RECORDING_LAG)
    .filter(({ created }) => created.earliestAt <= hold.from + OUTPUT_DELAY);
  // If recording began during a leader's hold, its lock is listed without the query that created
  // it, and perhaps without an owner. Such entries are taken from the moment of its death.
  const listedAtDeath = hold.died
    ? [hold.process, UNKNOWN_OWNER]
        .flatMap((owner) => entries.ofProcess(owner, hold.to))
        .filter(({ created }) => !created.exchange)
    : [];
  return [...createdBefore, ...listedAtDeath].map((entry) => ({ hold, entry }));
};

/**
 * The end of a hold may be recorded after its release, so lasting through its first half is enough.
 */
const lastsThroughWork = ({ hold, entry }: Sighting): boolean =>
  entry.ended?.what === 'expired' ||
  entry.to >= hold.from + Math.min((hold.to - hold.from) / 2, BUSY_DELAY);

/** Whether the same work was done twice at once during this hold. */
const overlaps = ({ hold }: Sighting, { turns }: RunState): boolean =>
  turns.held.some(
    (other) =>
      other !== hold && other.key === hold.key && other.from < hold.to && hold.from < other.to,
  );

/**
 * Drops the entries that do not guard their work. An entry that lasts through the work is kept.
 *
 * One that ends early may be a lock with a bug, and then two holds overlap. It is kept only if they
 * do, and if its key has lasted or caused an overlap for at least half of the work that it was seen
 * with. Otherwise the key guards something else.
 */
const guardingAmong = (sightings: readonly Sighting[], run: RunState): Sighting[] => {
  const plausible = sightings.filter(
    (sighting) => lastsThroughWork(sighting) || overlaps(sighting, run),
  );
  // With how many different pieces of work the sighting's key was seen.
  const countWork = ({ entry: { key } }: Sighting, among: readonly Sighting[]): number =>
    new Set(among.filter(({ entry }) => entry.key === key).map(({ hold }) => hold.key)).size;
  return plausible.filter(
    (sighting) =>
      lastsThroughWork(sighting) ||
      2 * countWork(sighting, plausible) >= countWork(sighting, sightings),
  );
};

/**
 * An instance may have several keys of one form at once. For each work, this keeps the key that all
 * its holds had, and prefers one that is named after the work, or else the newest.
 * @returns undefined if some work has no such key
 */
const withOneKeyEach = (sightings: readonly Sighting[]): Sighting[] | undefined => {
  const chosen = [...grouped(sightings, ({ hold }) => hold.key).values()].map((ofWork) => {
    const countHolds = (group: readonly Sighting[]): number =>
      new Set(group.map(({ hold }) => hold)).size;
    const common = [...grouped(ofWork, ({ entry }) => entry.key).values()].filter(
      (ofKey) => countHolds(ofKey) === countHolds(ofWork),
    );
    const ofKey = common.find((group) => group.some(isNamedAfterWork)) ?? common.at(-1) ?? [];
    // Of a key's entries, one stands for all: it may have several fields, or be on several servers.
    return [...grouped(ofKey, ({ hold }) => hold).values()].flatMap(
      (ofHold) => ofHold.find(isTakenAsLock) ?? ofHold[0],
    );
  });
  return chosen.every(({ length }) => length > 0) ? chosen.flat() : undefined;
};

const isNamedAfterWork = ({ hold, entry }: Sighting): boolean =>
  namingsIn([entry.key], { writer: '', key: hold.key }).length > 0;

/**
 * The pattern, such as `lock:*`, that turns the name of each work into its key, if there is one.
 */
const namingOf = (sightings: readonly Sighting[]): string | undefined => {
  const patterns = sightings.map(({ hold, entry }) =>
    namingsIn([entry.key], { writer: hold.asker, key: hold.key }).map(
      ({ prefix, suffix }) => `${prefix}*${suffix}`,
    ),
  );
  return patterns[0]?.find((pattern) => patterns.every((ofHold) => ofHold.includes(pattern)));
};

/** Maps each work to the key on the servers. */
const keysOf = ({ sightings }: Candidate): Map<string, string> =>
  new Map(sightings.map(({ hold, entry }) => [hold.key, entry.key]));

/**
 * Whether the hold began under the key of a dead holder, which its instance had asked for in vain.
 * A lock that ignores its own timeout does that. With a living holder, it would be an overlap.
 */
const ignoredRefusal = (hold: HeldTurn, { sightings }: Candidate, run: RunState): boolean => {
  const acquires = new Set(sightings.map(({ entry }) => entry.created.exchange?.shape));
  return sightings
    .filter(({ hold: { died }, entry }) => died && entry.from < hold.from && hold.from < entry.to)
    .some((sighting) =>
      rivalQueriesFor(
        sighting,
        Math.max(sighting.entry.from, hold.from - BUSY_DELAY),
        hold.from,
        run,
      ).some(({ by, shape }) => by === hold.process && acquires.has(shape)),
    );
};

/**
 * Whether enough holds had the candidate's key, and none contradicts it. A hold contradicts it if
 * it began without the key and without overlapping another hold: either under another instance's
 * entry, or as the successor of a dead holder. An instance that has just asked for the key is an
 * exception.
 */
const isConfirmed = (candidate: Candidate, run: RunState): boolean => {
  const { entries } = run;
  const { held } = run.turns;
  const keys = keysOf(candidate);
  const agreeing = new Set(candidate.sightings.map(({ hold }) => hold));
  // If different work has had the same key, that key must guard all work.
  const [commonKey] = keys.size > 1 && new Set(keys.values()).size === 1 ? keys.values() : [];
  // The holds that count against the key. A hold that can say nothing about it is left out.
  const holdsWithoutKey = held.flatMap((hold) => {
    const key = commonKey ?? keys.get(hold.key);
    const earlierHolds = held.filter(
      (other) => (commonKey !== undefined || other.key === hold.key) && other.from < hold.from,
    );
    const beganInOverlap = earlierHolds.some(
      (other) => other.key === hold.key && other.to > hold.from,
    );
    if (key === undefined || agreeing.has(hold) || beganInOverlap) return [];
    if (ignoredRefusal(hold, candidate, run)) return [];
    // In a race, a rival overwrites the holder's entry before its work begins.
    const wasOverwritten = ({ owner, ended }: Entry): boolean =>
      owner === hold.process && ended?.what === 'overwritten';
    if (entries.ofKey(key, hold.from - BUSY_DELAY, hold.from).some(wasOverwritten)) {
      return [{ contradicts: false }];
    }
    const owners = entries.ofKey(key, hold.from).map(({ owner }) => owner);
    const isWatched = candidate.sightings.some(
      ({ entry }) => entries.watchedSince(entry.node, hold.from) < hold.from,
    );
    // The key may have been missed if its recording began late, or was restarted.
    if (!isWatched) return [];
    // Holds count against the key only after an earlier hold has had it.
    if (!earlierHolds.some((other) => agreeing.has(other))) return [];
    // An entry whose writer is not known may be the holder's.
    if (owners.includes(undefined)) return [];
    const followsDeadHolder = earlierHolds.at(-1)?.died !== undefined;
    return [{ contradicts: owners.length > 0 || followsDeadHolder }];
  });
  // One hold may agree by chance. It is enough only if it is the only one, and the key has its
  // name.
  const fewestHolds = candidate.naming && held.length === 1 ? 1 : 2;
  const needed = Math.max(fewestHolds, AGREEING_SHARE * (agreeing.size + holdsWithoutKey.length));
  return agreeing.size >= needed && !holdsWithoutKey.some(({ contradicts }) => contradicts);
};

/** Whether a rival asked for the key during the hold, and did not get it. */
const isContested = (sighting: Sighting, run: RunState): boolean =>
  rivalQueriesFor(sighting, sighting.hold.from, sighting.hold.to, run).some(
    ({ changes }) => changes.length === 0,
  );

/**
 * The first change that gave the entry a time to live. An `ephemeral` entry has none: it ends with
 * its owner's session.
 */
const firstExpiryOf = ({ created, updates }: Entry): Change | undefined =>
  created.ephemeral ? undefined : [created, ...updates].find(({ ttl }) => ttl !== undefined);

/**
 * Whether the entry was created as a lock is: under a condition, or in a session. A cache or a
 * status is not.
 */
const isTakenAsLock = ({ entry }: Pick<Sighting, 'entry'>): boolean =>
  entry.created.ephemeral === true ||
  mayExclude(entry.created.exchange?.shape ?? '', firstExpiryOf(entry) !== undefined);

/**
 * A faulty lock may also check and write in two queries. It is then a plain key that rivals read,
 * and that has a lease or is removed. Lists and sets do not count, since all instances use those
 * anyway.
 */
const mayBeLock = (sighting: Sighting, run: RunState): boolean => {
  const { created, ended } = sighting.entry;
  const hasEnd = firstExpiryOf(sighting.entry) !== undefined || ended?.what === 'deleted';
  // `entry` would name a field or a member, and `adds` marks a write such as INCR or RPUSH.
  const isPlainKey = created.entry === undefined && !created.adds;
  return isTakenAsLock(sighting) || (isPlainKey && hasEnd && isContested(sighting, run));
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
    sightings.every(isTakenAsLock) && sightings.some(({ entry }) => releaseOf(entry));
  const hasKeyPerHold =
    new Set(keysOf(candidate).values()).size > Math.max(2, sightings.length / 2);
  const areMostUnleased = 2 * sightings.filter(isLeased).length < sightings.length;
  return hasKeyPerHold && !isGivenBack && areMostUnleased;
};

/**
 * How soon after the work an entry must end, to count as given up with it. The surer it is that the
 * holder ended the entry, the longer the limit.
 */
const releaseLimitOf = (entry: Entry): Nanos => {
  if (releaseOf(entry)) return BACKOFF;
  return entry.ended?.what === 'deleted' || entry.created.ephemeral ? BUSY_DELAY : ROUND_TRIP;
};

/**
 * How long an instance keeps the lock: for one piece of `work`, for a `period` beyond it, or for a
 * `term` of many holds. One piece of work may make several calls, and go on for a while after the
 * last.
 */
const tenureOf = ({ sightings }: Candidate): Tenure => {
  // Each grant is one entry, with the holds that it covered.
  const grants = [...grouped(sightings, ({ entry }) => entry).values()];
  const finished = grants.filter((holds) =>
    holds.every(({ hold, entry }) => hold.exited?.how === 'done' && entry.ended),
  );
  const released = finished.filter(
    ([{ hold, entry }]) => entry.to - hold.to < releaseLimitOf(entry),
  );
  const coversSeveral = grants.length < AGREEING_SHARE * sightings.length;
  // If grants cover several holds each, one prompt release is not enough to count as `work`.
  const fewestReleases = coversSeveral ? 2 : 1;
  if (released.length >= Math.max(fewestReleases, AGREEING_SHARE * finished.length)) return 'work';
  return coversSeveral || finished.length === 0 ? 'term' : 'period';
};

/** The median time to live that the lock had left when the work began. */
const leaseOf = ({ sightings }: Candidate): Millis | undefined => {
  const firstHolds = [...grouped(sightings, ({ entry }) => entry).values()].flatMap((ofEntry) =>
    ofEntry.slice(0, 1),
  );
  const left = firstHolds.flatMap(({ hold, entry }) => {
    const { at, ttl } =
      entry.updates.findLast((update) => update.at < hold.from) ??
      firstExpiryOf(entry) ??
      entry.created;
    return ttl === undefined || entry.created.ephemeral
      ? []
      : ttl - Math.max(0, nanosToMillis(hold.from - at));
  });
  const usual = upperMedian(left);
  return usual === undefined ? undefined : Math.max(1, Math.round(usual / LEASE_STEP)) * LEASE_STEP;
};

/**
 * The scores by which candidates are ranked: higher is better, and an earlier score outweighs all
 * later ones. The last two prefer the outer one of nested locks, and the earliest of the times in a
 * database row.
 */
const scoresOf = (candidate: Candidate, run: RunState): number[] => {
  const { sightings } = candidate;
  return [
    Number(sightings.some(isTakenAsLock)),
    // Rivals ask for the lock itself, but never get as far as a marker that is set under it.
    Number(
      sightings.some((sighting) => isReleasedOrRenewed(sighting) && isContested(sighting, run)),
    ),
    Number(tenureOf(candidate) === 'work'),
    Number(candidate.naming !== undefined),
    Number(sightings.some((sighting) => isContested(sighting, run))),
    Number(sightings.every(isNamedAfterWork)),
    upperMedian(sightings.map(({ hold, entry }) => hold.from - entry.created.earliestAt)) ?? 0,
    -(leaseOf(candidate) ?? 0),
  ];
};

const describeLock = (candidate: Candidate, run: RunState): SeenLock => {
  const { sightings } = candidate;
  const keys = keysOf(candidate);
  const serverKeys = [...new Set(keys.values())];
  const [first = ''] = serverKeys;
  const postgresLock = lockNameOf(first);
  // The pattern tells later runs the key for work that the preflight has not seen. A single key is
  // its own pattern if it has guarded different work. Several keys get a common one, except on
  // PostgreSQL, which can only be watched for locks that are known by name.
  const pattern =
    candidate.naming ??
    (serverKeys.length === 1
      ? keys.size > 1 && first
      : !postgresLock && commonPatternOf(serverKeys));
  const recurs = (work: string): boolean =>
    run.turns.held.filter(({ key, died }) => key === work && !died).length > 1;
  const queries = sightings.flatMap(({ entry }) => entry.created.exchange ?? []);
  // A queue hands out ever new keys, which no rival asks for.
  const isQueue =
    serverKeys.length > 1 &&
    !sightings.some((sighting) => isContested(sighting, run)) &&
    2 * [...keys.keys()].filter(recurs).length < keys.size;
  return {
    lock: {
      // Keys are listed by name only for work that recurs, or if no pattern covers them.
      keys: isQueue
        ? []
        : [...keys].filter(([work]) => !pattern || recurs(work)).slice(0, MOST_EXACT_KEYS),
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

/** Sorts the better candidate first. The first score that differs decides. */
const compareScores = (a: readonly number[], b: readonly number[]): number =>
  b.map((score, index) => score - (a[index] ?? 0)).find(Boolean) ?? 0;

/** Whether a dead instance still has some lock, which need not be that of its work. */
export const hasLeftLock = (instance: string, { entries }: RunState): boolean =>
  entries.open.some((entry) => entry.owner === instance && isTakenAsLock({ entry }));

/**
 * Whether the key is used as a lock is, and has failed: each holder takes it for one piece of work,
 * and yet that work was done twice at once. No work waits for such a key, but its queries explain
 * the overlap. A queue's keys are left out, since the record of a job is used in the same way.
 */
const isBrokenLock = ({ sightings }: Candidate, { lock }: SeenLock, run: RunState): boolean =>
  hasPhases(lock) && sightings.some((sighting) => overlaps(sighting, run));

interface Search {
  /** The keys that the user has named. */
  readonly pattern?: string | undefined;
  /** The record is of a single instance, so no work can have waited for a key. */
  readonly isAlone?: boolean;
  /**
   * Is set for a record of a single instance. A key that is named after its work then needs no
   * second hold, and shows how other instances name theirs.
   */
  readonly trustsNames?: boolean;
}

/** @returns undefined if no entry qualifies as the lock */
export const findLock = (
  run: RunState,
  { pattern = '*', isAlone = false, trustsNames = false }: Search = {},
): SeenLock | undefined => {
  const seen = run.turns.held
    .flatMap((hold) => sightingsOf(hold, run))
    .filter(({ entry }) => matchesPattern(pattern, entry.key));
  const candidates = [...grouped(guardingAmong(seen, run), formOf).values()]
    .map((all) => withOneKeyEach(all) ?? [])
    .map(
      (sightings): Candidate => ({
        sightings,
        naming: trustsNames ? namingOf(sightings) : undefined,
      }),
    );
  // The record of a finished job stays, and so lasts through its worker's later jobs as a leader's
  // lock would.
  const records = new Set(
    candidates.filter(isRecordOfJobs).flatMap((candidate) => [...keysOf(candidate).values()]),
  );
  // No rival confirms a key in the record of a single instance, so its name or its release must.
  const isNamedOrReleased = ({ naming, sightings }: Candidate): boolean =>
    naming !== undefined || sightings.some(({ entry }) => releaseOf(entry));
  const [best] = candidates
    .filter((candidate) => !trustsNames || isNamedOrReleased(candidate))
    .filter(
      (candidate) =>
        isConfirmed(candidate, run) &&
        !candidate.sightings.some(({ entry }) => records.has(entry.key)),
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
