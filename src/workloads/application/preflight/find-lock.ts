/**
 * Finds the lock of an application in the record of its preflight. The lock is the entry that a
 * holder has created before its work, that lasts through the work, and that the next holder of the
 * same work takes. Two holds must agree, and none may contradict them.
 */

import { type Entry, releaseOf, renewalsOf } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Change, Exchange } from '../../../history/traffic.ts';
import type { HeldTurn } from '../../../history/turns.ts';
import { namesKey } from '../../../model/conversation.ts';
import type { FoundLock, Tenure } from '../../../model/found-lock.ts';
import { grouped } from '../../../model/grouped.ts';
import { namingsIn } from '../../../model/job-lock.ts';
import { list } from '../../../model/phrases.ts';
import { belongsToSession, keyInWords, lockNameOf } from '../../../model/postgres-lock.ts';
import { matchesPattern } from '../../../model/service.ts';
import { type Millis, millis, type Nanos } from '../../../model/time.ts';
import {
  BACKOFF,
  BUSY_DELAY,
  OUTPUT_DELAY,
  RECORDING_LAG,
  ROUND_TRIP,
} from '../../../model/tolerances.ts';
import { FIRST_COPY, SECOND_COPY } from '../../lock/preflight/preflight-bed.ts';
import { commonPatternOf, mayExclude } from './lock-forms.ts';

/** The holds that had a key of one form, such as `order:*`. */
interface Candidate {
  readonly sightings: readonly Sighting[];
  /** The pattern by which all its keys are named after their work, if names count as evidence. */
  readonly naming: string | undefined;
}

interface Sighting {
  readonly hold: HeldTurn;
  readonly entry: Entry;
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
   * When its time to live first ran out under a dead holder. Until that happens, it may be a mere
   * clean-up.
   */
  readonly expiredAt: Nanos | undefined;
  readonly endsWithConnection: boolean;
}

/** A bug may take the lock from some holders before their work begins. */
const AGREEING_SHARE = 0.75;
/** A server reports the time that is left, a moment after the grant. */
const LEASE_STEP: Millis = 50;
const MOST_EXACT_KEYS = 16;
const ID = /[\p{L}\p{N}]*\p{N}[\p{L}\p{N}]*(?:-[\da-f]+\b)*/gu;

const formOf = ({ hold: { asker, key: work }, entry: { key } }: Sighting): string => {
  const naming = namingsIn([key], { writer: asker, key: work }).find(
    ({ namedBy }) => namedBy === 'key',
  );
  return (naming ? `${naming.prefix}*${naming.suffix}` : key).replaceAll(ID, '*');
};

const sightingsOf = (hold: HeldTurn, { entries }: RunState): Sighting[] =>
  [
    ...entries
      .ofProcess(hold.process, hold.from, hold.from + RECORDING_LAG)
      .filter(({ created }) => created.earliestAt <= hold.from + OUTPUT_DELAY),
    // A watch that begins during a leader's term lists its lock, without the request and perhaps
    // without the owner.
    ...(hold.died
      ? [hold.process, '']
          .flatMap((owner) => entries.ofProcess(owner, hold.to))
          .filter(({ created }) => !created.exchange)
      : []),
  ].map((entry) => ({ hold, entry }));

/** The end of a hold may be seen after its release, so its first half counts. */
const lastsThroughWork = ({ hold, entry }: Sighting): boolean =>
  entry.ended?.what === 'expired' ||
  entry.to >= hold.from + Math.min((hold.to - hold.from) / 2, BUSY_DELAY);

/**
 * A bug that ends a lock sooner shows as an overlap. A key that ends early without harm to most of
 * its work guards something else.
 */
const guardingAmong = (
  sightings: readonly Sighting[],
  { turns: { held } }: RunState,
): Sighting[] => {
  const overlaps = ({ hold }: Sighting): boolean =>
    held.some(
      (other) =>
        other !== hold && other.key === hold.key && other.from < hold.to && hold.from < other.to,
    );
  const possible = sightings.filter((one) => lastsThroughWork(one) || overlaps(one));
  const workOf = ({ entry: { key } }: Sighting, some: readonly Sighting[]): number =>
    new Set(some.filter(({ entry }) => entry.key === key).map(({ hold }) => hold.key)).size;
  return possible.filter(
    (one) => lastsThroughWork(one) || 2 * workOf(one, possible) >= workOf(one, sightings),
  );
};

/**
 * A copy may hold several keys of one form at once. The key of some work is the one that all its
 * holds had, and that is named after it or is newest.
 */
const withOneKeyEach = (sightings: readonly Sighting[]): Sighting[] | undefined => {
  const chosen = [...grouped(sightings, ({ hold }) => hold.key).values()].map((ofWork) => {
    const holdsIn = (some: readonly Sighting[]): number =>
      new Set(some.map(({ hold }) => hold)).size;
    const common = [...grouped(ofWork, ({ entry }) => entry.key).values()].filter(
      (ofKey) => holdsIn(ofKey) === holdsIn(ofWork),
    );
    const ofKey = common.find((some) => some.some(isNamedAfterWork)) ?? common.at(-1) ?? [];
    // Of a key's entries, one stands for all: it may have several fields, or be on several servers.
    return [...grouped(ofKey, ({ hold }) => hold).values()].flatMap(
      (ofHold) => ofHold.find(isTakenAsLock) ?? ofHold[0],
    );
  });
  return chosen.every(({ length }) => length > 0) ? chosen.flat() : undefined;
};

const isNamedAfterWork = ({ hold, entry }: Sighting): boolean =>
  namingsIn([entry.key], { writer: '', key: hold.key }).length > 0;

const namingOf = (sightings: readonly Sighting[]): string | undefined => {
  const patterns = sightings.map(({ hold, entry }) =>
    namingsIn([entry.key], { writer: hold.asker, key: hold.key }).map(
      ({ prefix, suffix }) => `${prefix}*${suffix}`,
    ),
  );
  return patterns[0]?.find((pattern) => patterns.every((ofHold) => ofHold.includes(pattern)));
};

const keysOf = ({ sightings }: Candidate): Map<string, string> =>
  new Map(sightings.map(({ hold, entry }) => [hold.key, entry.key]));

/**
 * A hold contradicts a key if it began alone and without it: under another copy's entry, or as the
 * successor of a dead holder.
 */
const isConfirmed = (candidate: Candidate, { turns: { held }, entries }: RunState): boolean => {
  const keys = keysOf(candidate);
  const agreeing = new Set(candidate.sightings.map(({ hold }) => hold));
  // One key for different work must guard all work.
  const [commonKey] = keys.size > 1 && new Set(keys.values()).size === 1 ? keys.values() : [];
  const others = held.flatMap((hold) => {
    const key = commonKey ?? keys.get(hold.key);
    const before = held.filter(
      (other) => (commonKey !== undefined || other.key === hold.key) && other.from < hold.from,
    );
    if (
      key === undefined ||
      agreeing.has(hold) ||
      before.some((other) => other.key === hold.key && other.to > hold.from)
    ) {
      return [];
    }
    // In a race, a rival overwrites the holder's entry before its work begins.
    const isRobbed = ({ owner, ended }: Entry): boolean =>
      owner === hold.process && ended?.what === 'overwritten';
    if (entries.ofKey(key, hold.from - BUSY_DELAY, hold.from).some(isRobbed)) {
      return [{ contradicts: false }];
    }
    const owners = entries.ofKey(key, hold.from).map(({ owner }) => owner);
    // The watch may have begun late, or anew.
    const isWatched = candidate.sightings.some(
      ({ entry }) => entries.watchedSince(entry.node, hold.from) < hold.from,
    );
    if (!isWatched || !before.some((other) => agreeing.has(other)) || owners.includes(undefined)) {
      return [];
    }
    return [{ contradicts: owners.length > 0 || before.at(-1)?.died !== undefined }];
  });
  const needed = Math.max(
    candidate.naming && held.length === 1 ? 1 : 2,
    AGREEING_SHARE * (agreeing.size + others.length),
  );
  return agreeing.size >= needed && !others.some(({ contradicts }) => contradicts);
};

/** The word that each statement about this lock on PostgreSQL contains. */
export const wordOfLock = (key: string): string | undefined => {
  const lock = lockNameOf(key);
  return (
    lock && ('table' in lock ? lock.table.replaceAll(/^.*\.|"/g, '').toLowerCase() : 'advisory')
  );
};

/** Whether a rival asked for the key during the hold, and did not get it. */
const isContested = ({ hold, entry: { key } }: Sighting, { traffic }: RunState): boolean => {
  const word = wordOfLock(key);
  const asks = (request: Exchange): boolean =>
    word ? request.shape.toLowerCase().includes(word) : namesKey(request, key);
  const rival = hold.process === FIRST_COPY ? SECOND_COPY : FIRST_COPY;
  return traffic
    .lockRequestsOf(rival, hold.from, hold.to)
    .some((request) => asks(request) && request.changes.length === 0);
};

const firstExpiryOf = ({ created, updates }: Entry): Change | undefined =>
  created.ephemeral ? undefined : [created, ...updates].find(({ ttl }) => ttl !== undefined);

/** A cache or a status is written without a condition, and belongs to no session. */
const isTakenAsLock = ({ entry }: Pick<Sighting, 'entry'>): boolean =>
  entry.created.ephemeral === true ||
  mayExclude(entry.created.exchange?.shape ?? '', firstExpiryOf(entry) !== undefined);

/**
 * A lock may also check and write in two requests. Rivals then read a plain key, which has a lease
 * or is removed. They share lists and sets anyway.
 */
const mayBeLock = (sighting: Sighting, run: RunState): boolean => {
  const { created, ended } = sighting.entry;
  const hasEnd = firstExpiryOf(sighting.entry) !== undefined || ended?.what === 'deleted';
  return (
    isTakenAsLock(sighting) ||
    (created.entry === undefined && !created.adds && hasEnd && isContested(sighting, run))
  );
};

/**
 * A key that is left to expire may be a timer, such as that of a queue's check for stalled jobs.
 */
const isTended = ({ entry }: Sighting): boolean =>
  releaseOf(entry) !== undefined || renewalsOf(entry).length > 1;

/**
 * A queue keeps a record for each job, which its sender, its worker and its sweeper all write. It
 * has no lease, and outlasts the work or was set without a condition.
 */
const isRecordOfJobs = (candidate: Candidate): boolean => {
  const { sightings } = candidate;
  const isLeased = ({ hold, entry }: Sighting): boolean =>
    entry.created.ephemeral === true || (firstExpiryOf(entry)?.earliestAt ?? NEVER) < hold.to;
  const isGivenBack =
    sightings.every(isTakenAsLock) && sightings.some(({ entry }) => releaseOf(entry));
  const hasKeyPerHold =
    new Set(keysOf(candidate).values()).size > Math.max(2, sightings.length / 2);
  return hasKeyPerHold && !isGivenBack && 2 * sightings.filter(isLeased).length < sightings.length;
};

/** One piece of work may make several calls, and go on for a while after the last. */
const tenureOf = ({ sightings }: Candidate): Tenure => {
  const grants = [...grouped(sightings, ({ entry }) => entry).values()];
  const finished = grants.filter((holds) =>
    holds.every(({ hold, entry }) => hold.exited?.how === 'done' && entry.ended),
  );
  const released = finished.filter(
    ([{ hold, entry }]) =>
      entry.to - hold.to <
      (releaseOf(entry)
        ? BACKOFF
        : entry.ended?.what === 'deleted' || entry.created.ephemeral
          ? BUSY_DELAY
          : ROUND_TRIP),
  );
  const coversSeveral = grants.length < AGREEING_SHARE * sightings.length;
  if (released.length >= Math.max(coversSeveral ? 2 : 1, AGREEING_SHARE * finished.length)) {
    return 'work';
  }
  return coversSeveral || finished.length === 0 ? 'term' : 'period';
};

const median = (values: readonly number[]): number | undefined =>
  values.toSorted((one, other) => one - other)[values.length >> 1];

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
      : ttl - Math.max(0, millis(hold.from - at));
  });
  const usual = median(left);
  return usual === undefined ? undefined : Math.max(1, Math.round(usual / LEASE_STEP)) * LEASE_STEP;
};

/**
 * The weightiest sign comes first. Of nested locks the outer one decides, and of the times in a row
 * the earliest.
 */
const signsOf = (candidate: Candidate, run: RunState): number[] => {
  const { sightings } = candidate;
  return [
    Number(sightings.some(isTakenAsLock)),
    // No rival gets as far as a marker that is set under the lock.
    Number(sightings.some((sighting) => isTended(sighting) && isContested(sighting, run))),
    Number(tenureOf(candidate) === 'work'),
    Number(candidate.naming !== undefined),
    Number(sightings.some((sighting) => isContested(sighting, run))),
    Number(sightings.every(isNamedAfterWork)),
    median(sightings.map(({ hold, entry }) => hold.from - entry.created.earliestAt)) ?? 0,
    -(leaseOf(candidate) ?? 0),
  ];
};

const describe = (candidate: Candidate, run: RunState): SeenLock => {
  const { sightings } = candidate;
  const keys = keysOf(candidate);
  const serverKeys = [...new Set(keys.values())];
  const [first = ''] = serverKeys;
  const row = lockNameOf(first);
  // The watch of PostgreSQL follows only the locks that it knows by name.
  const pattern =
    candidate.naming ??
    (serverKeys.length === 1 ? keys.size > 1 && first : !row && commonPatternOf(serverKeys));
  const recurs = (work: string): boolean =>
    run.turns.held.filter(({ key, died }) => key === work && !died).length > 1;
  const requests = sightings.flatMap(({ entry }) => entry.created.exchange ?? []);
  const isQueue =
    serverKeys.length > 1 &&
    !sightings.some((sighting) => isContested(sighting, run)) &&
    2 * [...keys.keys()].filter(recurs).length < keys.size;
  return {
    lock: {
      keys: isQueue
        ? []
        : [...keys].filter(([work]) => !pattern || recurs(work)).slice(0, MOST_EXACT_KEYS),
      ...(pattern && { pattern }),
      acquires: [...new Set(requests.map(({ shape }) => shape))],
      tenure: tenureOf(candidate),
      ...(isQueue && { isQueue }),
      ...(requests.some(({ shape }) => shape === 'HSETNX') && { isField: true }),
    },
    name: pattern || list(serverKeys.map(keyInWords)),
    lease: leaseOf(candidate),
    expiredAt: sightings.find(
      ({ hold, entry }) => hold.died && entry.ended?.what === 'expired' && firstExpiryOf(entry),
    )?.entry.to,
    endsWithConnection: row !== undefined && belongsToSession(row),
  };
};

/** Whether a dead copy still has some lock, which need not be that of its work. */
export const hasLeftLock = (copy: string, { entries }: RunState): boolean =>
  entries.open.some((entry) => entry.owner === copy && isTakenAsLock({ entry }));

interface Search {
  /** The keys that the user has named. */
  readonly pattern?: string | undefined;
  /**
   * For a record of one copy: a key that is named after its work needs no second hold, and shows
   * how other copies name theirs.
   */
  readonly trustsNames?: boolean;
}

export const findLock = (
  run: RunState,
  { pattern = '*', trustsNames = false }: Search = {},
): SeenLock | undefined => {
  const seen = run.turns.held
    .flatMap((hold) => sightingsOf(hold, run))
    .filter((one) => matchesPattern(pattern, one.entry.key));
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
  const [best] = candidates
    .filter(
      ({ naming, sightings }) =>
        !trustsNames || naming !== undefined || sightings.some(({ entry }) => releaseOf(entry)),
    )
    .filter(
      (candidate) =>
        isConfirmed(candidate, run) &&
        !candidate.sightings.some(({ entry }) => records.has(entry.key)),
    )
    .filter(({ sightings }) => sightings.some((sighting) => mayBeLock(sighting, run)))
    .map((candidate) => ({ candidate, signs: signsOf(candidate, run) }))
    .toSorted(
      (one, other) =>
        other.signs.map((sign, index) => sign - (one.signs[index] ?? 0)).find(Boolean) ?? 0,
    );
  return best && describe(best.candidate, run);
};
