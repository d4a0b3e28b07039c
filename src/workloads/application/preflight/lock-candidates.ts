/**
 * Lists the candidates for an application's lock. It pairs each hold with its holder's entries,
 * drops those that do not guard the work, and groups the rest by the form of their keys. For
 * example, holds with `lock:order-7`, `lock:order-8` and `status` give the candidates `lock:*` and
 * `status`.
 */

import type { Entry } from '../../../history/entries.ts';
import { isTakenAsLock } from '../../../history/lock-uses.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Change } from '../../../history/traffic.ts';
import type { HeldTurn } from '../../../history/turn.ts';
import { grouped } from '../../../model/grouped.ts';
import { namingsIn } from '../../../model/job-lock.ts';
import { matchesPattern } from '../../../model/service.ts';
import { BUSY_DELAY, OUTPUT_DELAY, RECORDING_LAG } from '../../../model/tolerances.ts';
import { rivalQueriesFor, type Sighting } from './key-guards-work.ts';
import { overlapsAny } from './pace.ts';

export interface Candidate {
  readonly sightings: readonly Sighting[];
  /**
   * The pattern by which all its keys are named after their work, such as `lock:*`. Undefined if
   * there is no such pattern, or if the search does not trust names.
   */
  readonly naming: string | undefined;
}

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
  // it, and perhaps without an owner. So a killed holder also gets all such entries that existed
  // when it died.
  const listedAtDeath = hold.died
    ? [hold.process, UNKNOWN_OWNER]
        .flatMap((owner) => entries.ofProcess(owner, hold.to))
        .filter(({ created }) => !created.exchange)
    : [];
  return [...createdBefore, ...listedAtDeath].map((entry) => ({ hold, entry }));
};

/**
 * The end of a hold may be recorded after its release, so an entry need only last through the first
 * half of the hold, or for `BUSY_DELAY` of a long one. An entry that expired counts too, since its
 * holder did not give it up.
 */
const lastsThroughWork = ({ hold, entry }: Sighting): boolean =>
  entry.ended?.what === 'expired' ||
  entry.to >= hold.from + Math.min((hold.to - hold.from) / 2, BUSY_DELAY);

/**
 * Drops the entries that do not guard their work. An entry that lasts through the work is kept.
 *
 * One that ends early may be a lock with a bug, and then two holds overlap. So a sighting is
 * *plausible* if it lasts or overlaps. An entry that ends early is kept only if it is plausible,
 * and its key is plausible for at least half of the work that it was seen with. Otherwise the key
 * guards something else.
 */
const guardingAmong = (sightings: readonly Sighting[], run: RunState): Sighting[] => {
  const plausible = sightings.filter(
    (sighting) => lastsThroughWork(sighting) || overlapsAny(sighting.hold, run.turns.held),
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
    const groupsInEveryHold = [...grouped(ofWork, ({ entry }) => entry.key).values()].filter(
      (ofKey) => countHolds(ofKey) === countHolds(ofWork),
    );
    const ofKey =
      groupsInEveryHold.find((group) => group.some(isNamedAfterWork)) ??
      groupsInEveryHold.at(-1) ??
      [];
    // Of a key's entries, one stands for all: it may have several fields, or be on several servers.
    return [...grouped(ofKey, ({ hold }) => hold).values()].flatMap(
      (ofHold) => ofHold.find(isLockEntry) ?? ofHold[0],
    );
  });
  return chosen.every(({ length }) => length > 0) ? chosen.flat() : undefined;
};

export const isNamedAfterWork = ({ hold, entry }: Sighting): boolean =>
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
export const keysByWorkOf = ({ sightings }: Candidate): Map<string, string> =>
  new Map(sightings.map(({ hold, entry }) => [hold.key, entry.key]));

/** Whether a rival asked for the key during the hold, and did not get it. */
export const isContested = (sighting: Sighting, run: RunState): boolean =>
  rivalQueriesFor(sighting, sighting.hold.from, sighting.hold.to, run).some(
    ({ changes }) => changes.length === 0,
  );

/**
 * The first change that gave the entry a time to live. An `ephemeral` entry has none: it ends with
 * its owner's session.
 */
export const firstExpiryOf = ({ created, updates }: Entry): Change | undefined =>
  created.ephemeral ? undefined : [created, ...updates].find(({ ttl }) => ttl !== undefined);

/**
 * Whether the entry was created as a lock is: under a condition, or in a session. A cache or a
 * status is not.
 */
export const isLockEntry = ({ entry }: Pick<Sighting, 'entry'>): boolean => {
  const { ephemeral, exchange } = entry.created;
  const hasLease = firstExpiryOf(entry) !== undefined;
  return ephemeral === true || (exchange !== undefined && isTakenAsLock(exchange, hasLease));
};

/** Only the keys that match `pattern` are considered. */
export const candidatesIn = (run: RunState, pattern: string, trustsNames: boolean): Candidate[] => {
  const allSightings = run.turns.held
    .flatMap((hold) => sightingsOf(hold, run))
    .filter(({ entry }) => matchesPattern(pattern, entry.key));
  return [...grouped(guardingAmong(allSightings, run), formOf).values()]
    .map((ofForm) => withOneKeyEach(ofForm) ?? [])
    .map(
      (sightings): Candidate => ({
        sightings,
        naming: trustsNames ? namingOf(sightings) : undefined,
      }),
    );
};
