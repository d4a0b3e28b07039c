/**
 * Plans the races that depend on no earlier outcome: plain calls at once, two calls to one
 * instance, a call whose session a pooler may lend, and the first calls of fresh instances.
 * The folder `races/` chooses all others.
 */

import { effectsIn } from '../../../../model/call-profile.ts';
import { appRequestsOf, type ServiceOptions } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Millis } from '../../../../model/time.ts';
import { quietTimeOf } from '../../service/calls/calls.ts';
import { caseOf, type DataCase, ofRole } from './plan-data.ts';

/** Each race at a query that only an instance's first call sends needs fresh instances. */
const MOST_FRESH_RACES = 4;
const MOST_COMMITS_IN_ONE_INSTANCE = 4;

/** All rounds of one plain race together should take about this long. */
const PLAIN_TIME: Millis = 1_500;
/** What a round takes beside its calls, for the restore and the checks. */
export const ROUND_OVERHEAD: Millis = 130;
const PLAIN_ROUNDS = { least: 3, most: 10 };
/**
 * A test of several `--request`s plays fewer rounds, since it has many pairs, and races with a held
 * query find more.
 */
const PLAIN_ROUNDS_OF_PAIR = { self: 2, mixed: 1 };

/** Two calls begin at once and nothing is held back, as with two `curl` commands. */
export const plainRaces = (
  profile: CallProfile,
  rival: CallProfile,
  options: ServiceOptions,
  isPairedWithItself: boolean,
): DataCase[] => {
  // The serial check needs the data of `--setup` for each round. It must also try each order of the
  // two commands' HTTP requests (`steps`), which works only for a few.
  const fitsSerialCheck =
    profile.restores && rival.restores && (profile.steps ?? 1) * (rival.steps ?? 1) <= 4;
  if (options.verifySerial && !fitsSerialCheck) return [];
  const callTime = (profile.duration ?? 0) + (profile.isAsync ? quietTimeOf(profile) : 0);
  const roundsThatFit = Math.round(PLAIN_TIME / (callTime + ROUND_OVERHEAD));
  const rounds =
    appRequestsOf(options).length > 1
      ? PLAIN_ROUNDS_OF_PAIR[isPairedWithItself ? 'self' : 'mixed']
      : Math.min(PLAIN_ROUNDS.most, Math.max(PLAIN_ROUNDS.least, roundsThatFit));
  const twoInstances = caseOf({ fault: 'race', rounds }, profile);
  // An instance that works in a loop makes one call at a time.
  return profile.loop || !isPairedWithItself
    ? [twoInstances]
    : [twoInstances, caseOf({ fault: 'race', rounds, oneInstance: true }, profile)];
};

/**
 * Calls in one instance can also meet in its memory, or on a connection that they share. That does
 * not depend on each single query, so a few places are enough. On a shared connection, a held
 * `begin` makes the two calls send their statements in turn.
 */
const placesInOneInstance = (places: readonly CallQuery[], { begin }: CallProfile): CallQuery[] => {
  const firstRead = places.find(({ role }) => role === 'read' || role === 'lock');
  const firstWrite = places.find(({ writes, role }) => writes && role !== 'cache');
  const lastEffects = effectsIn(places).slice(-MOST_COMMITS_IN_ONE_INSTANCE).toReversed();
  return [...new Set([...lastEffects, firstWrite, firstRead, begin])].filter(
    (at) => at !== undefined,
  );
};

export const racesInOneInstance = (
  profile: CallProfile,
  isPairedWithItself: boolean,
): DataCase[] => {
  if (profile.loop) return [];
  // The test chooses the instance that gets a request, but not the one that gets a job.
  const usual = ofRole(profile, undefined).requests.filter(({ isFirstOnly }) => !isFirstOnly);
  const places = isPairedWithItself
    ? placesInOneInstance(usual, profile)
    : effectsIn(usual).slice(-1);
  return places.map((at) => caseOf({ fault: 'race', at, oneInstance: true }, profile));
};

/**
 * A pooler such as PgBouncer lends a session, with its advisory locks, to another client between
 * two transactions. A call that is held at a write keeps its session, so it is held at its BEGIN too.
 */
export const racesOutsideTransaction = (profile: CallProfile): DataCase[] => {
  const { begin: at, requests: places } = profile;
  const locksSession = places.some(({ takesLock, worker }) => takesLock === 'session' && !worker);
  return at && locksSession ? [caseOf({ fault: 'race', at }, profile)] : [];
};

/** The races at the writes that only the very first call of an instance makes. */
export const racesOfFirstCall = (profile: CallProfile): { cases: DataCase[]; leftOut: number } => {
  const places = profile.requests.filter(({ isFirstOnly }) => isFirstOnly).toReversed();
  const cases = places
    .slice(0, MOST_FRESH_RACES)
    .map((at) => caseOf({ fault: 'race', at }, profile));
  return { cases, leftOut: places.length - cases.length };
};
