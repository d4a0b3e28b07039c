/**
 * Plans the races: trials in which two calls to the user's service overlap, and no fault is
 * injected. They are ordered so that a race shows early. Everything here is a pure function.
 *
 * A *place* is a request of a call at which a trial can hold that call back, while a second call
 * runs. Holding a call before its commit keeps all its reads old and all its writes invisible, so
 * that place shows most races. A *case* is a planned trial.
 */

import type { Side } from '../../../model/app-request.ts';
import type { CallProfile, CallRequest, RequestRole } from '../../../model/data.ts';
import type { Millis } from '../../../model/time.ts';
import { quietTimeOf } from '../calls/calls.ts';
import { concerns } from './pairs.ts';
import { caseOf, type DataCase, effectsIn, lockedPlacesIn, ofRole } from './plan-data.ts';

/** The most places of a call that get a race. */
const MOST_RACES = 200;
/** Each race at a request that only an instance's first call sends needs fresh instances. */
const MOST_FRESH_RACES = 4;
const MOST_COMMITS_IN_ONE_INSTANCE = 4;

/** The plain rounds to one or two instances should take about this long. */
const PLAIN_TIME: Millis = 1_500;
/** What a round takes beside its calls, for the restore and the checks. */
export const ROUND_OVERHEAD: Millis = 130;
const PLAIN_ROUNDS = { least: 3, most: 10 };
/** Several `--request`s make many pairs, and their held trials find more than plain rounds do. */
const PLAIN_ROUNDS_OF_PAIR = 2;

export interface RacePlan {
  /** The races that are most likely to show a bug: plain calls at once, and then commits. */
  readonly first: readonly DataCase[];
  readonly later: readonly DataCase[];
  /** How many places get no race, because there are too many. */
  readonly leftOut: number;
}

/** Two calls begin at once and nothing is held back, as with two `curl` commands. */
const plainRaces = (calls: CallProfile, requestCount: number): DataCase[] => {
  const callTime = (calls.duration ?? 0) + (calls.isAsync ? quietTimeOf(calls) : 0);
  const fitting = Math.round(PLAIN_TIME / (callTime + ROUND_OVERHEAD));
  const rounds =
    requestCount > 1
      ? PLAIN_ROUNDS_OF_PAIR
      : Math.min(PLAIN_ROUNDS.most, Math.max(PLAIN_ROUNDS.least, fitting));
  const twoInstances = caseOf({ fault: 'race', rounds }, calls);
  // An instance that works in a loop makes one call at a time.
  return calls.loop
    ? [twoInstances]
    : [twoInstances, caseOf({ fault: 'race', rounds, oneInstance: true }, calls)];
};

/**
 * Calls in one instance can also meet in its memory, or on a connection that they share. That does
 * not depend on each single request, so a few places are enough. On a shared connection, a held
 * `begin` makes the two calls send their statements in turn.
 */
const placesInOneInstance = (
  places: readonly CallRequest[],
  { begin }: CallProfile,
): CallRequest[] => {
  const firstRead = places.find(({ role }) => role === 'read' || role === 'lock');
  const firstWrite = places.find(({ writes, role }) => writes && role !== 'cache');
  const lastEffects = effectsIn(places).slice(-MOST_COMMITS_IN_ONE_INSTANCE).toReversed();
  return [...new Set([...lastEffects, firstWrite, firstRead, begin])].filter(
    (at) => at !== undefined,
  );
};

/** Only a held race shows which job belongs to which request, so with jobs those come first. */
const inOrder = (plain: DataCase[], held: DataCase[], { requests }: CallProfile): DataCase[] =>
  requests.some(({ worker }) => worker) ? [...held, ...plain] : [...plain, ...held];

/** Returns a function that makes the race at one query. An `essential` race is never dropped. */
const racesOf =
  (calls: CallProfile, essential: readonly CallRequest[]) =>
  (at: CallRequest): DataCase => ({
    ...caseOf({ fault: 'race', at }, calls),
    ...(essential.includes(at) && { isEssential: true }),
  });

/** After its last write, nothing that a process reads can change the data any more. */
const placesUpToLastWrite = (calls: CallProfile): CallRequest[] =>
  [...new Set(calls.requests.map(({ worker }) => worker))].flatMap((worker) => {
    const usual = ofRole(calls, worker).requests.filter(({ isFirstOnly }) => !isFirstOnly);
    const lastWrite = usual.findLastIndex(({ writes }) => writes);
    return lastWrite === -1 ? usual : usual.slice(0, lastWrite + 1);
  });

/** A race in the request itself is quicker to play, since it need not wait for a job to begin. */
const webFirst = (places: readonly CallRequest[]): CallRequest[] =>
  places.toSorted((one, other) => Number(!!one.worker) - Number(!!other.worker));

/** The test chooses the instance that gets a request, but not the one that gets a job. */
const inWeb = (places: readonly CallRequest[]): CallRequest[] =>
  places.filter(({ worker }) => worker === undefined);

/**
 * The races of a request with itself.
 * @param requestCount how many `--request`s the test has
 */
export const planRaces = (calls: CallProfile, requestCount = 1): RacePlan => {
  const places = placesUpToLastWrite(calls);
  const withRole = (...roles: RequestRole[]): CallRequest[] =>
    places.filter(({ role = 'other' }) => roles.includes(role));
  // A lock whose lease runs out is a bug of its own, so those races tell later trials where to aim.
  const essential = lockedPlacesIn(calls);
  const raceAt = racesOf(calls, essential);

  const commits = webFirst([
    ...withRole('commit').toReversed(),
    ...withRole('statement').toReversed(),
  ]);
  // A view or a trigger can hide that a read depends on the call's writes. It matters most right
  // after a commit, so a read there gets a race in any case.
  const effects = effectsIn(places);
  const reads = places.filter(
    ({ role }, index) =>
      role === 'read' ||
      (role === 'other' && effects.some((effect) => effect === places[index - 1])),
  );
  const all = [
    ...commits.map(raceAt),
    ...withRole('write', 'command', 'lock').map(raceAt),
    ...withRole('statement').map((at) => caseOf({ fault: 'race', at, beforeCommit: true }, calls)),
    ...(calls.loop ? [] : placesInOneInstance(inWeb(places), calls)).map((at) =>
      caseOf({ fault: 'race', at, oneInstance: true }, calls),
    ),
    ...reads.toReversed().map(raceAt),
    ...withRole('cache').map(raceAt),
  ];
  const fresh = calls.requests.filter(({ isFirstOnly }) => isFirstOnly).toReversed();
  const planned = [...all.slice(0, MOST_RACES), ...fresh.slice(0, MOST_FRESH_RACES).map(raceAt)];
  return {
    first: inOrder(plainRaces(calls, requestCount), planned.slice(0, commits.length), calls),
    later: planned.slice(commits.length),
    leftOut: all.length + fresh.length - planned.length,
  };
};

/**
 * The races in which the call of one request is held back, while that of another runs. Apart from
 * its effects, a query gets a race only if it shares a table or key with the other call. The first
 * query gets none, because nothing has happened before it, so the calls would simply run in turn.
 * @param heldSide side 1 also has the races that hold nothing back
 */
export const planRacesWith = (held: CallProfile, rival: CallProfile, heldSide: Side): RacePlan => {
  const places = placesUpToLastWrite(held);
  const effects = effectsIn(places);
  const isShared = (at: CallRequest): boolean => held.access?.isOpen || concerns(at, rival);
  const essential = rival.locks ? lockedPlacesIn(held) : [];
  const raceAt = racesOf(held, essential);
  const others = places.slice(1).filter((at) => !effects.includes(at) && isShared(at));
  const all = [
    ...webFirst(effects.toReversed()).map(raceAt),
    ...others.filter(({ writes, role }) => writes || role === 'lock').map(raceAt),
    ...effects
      .filter((at) => at.role === 'statement' && isShared(at))
      .map((at) => caseOf({ fault: 'race', at, beforeCommit: true }, held)),
    ...inWeb(effects)
      .slice(-1)
      .map((at) => caseOf({ fault: 'race', at, oneInstance: true }, held)),
    ...others
      .filter(({ writes, role }) => !writes && role !== 'lock')
      .toReversed()
      .map(raceAt),
  ];
  const planned = all.slice(0, MOST_RACES);
  const plain = caseOf({ fault: 'race', rounds: PLAIN_ROUNDS_OF_PAIR }, held);
  return {
    first: inOrder(heldSide === 1 ? [plain] : [], planned.slice(0, effects.length), held),
    later: planned.slice(effects.length),
    leftOut: all.length - planned.length,
  };
};
