/** Reads and adds up the facts of the command `test`, whose types are in stored/test-facts.ts. */

import { isServerFault } from './data.ts';
import { list } from './phrases.ts';
import type {
  DataFacts,
  DataFaultFacts,
  FailoverFacts,
  ForgottenKeys,
  PairFacts,
  RoleFacts,
  SeenOnce,
  SerialFacts,
} from './stored/data-facts.ts';
import type { NamesByPair } from './stored/recheck.ts';
import type { SlowestRecovery, TestFacts } from './stored/test-facts.ts';

/**
 * The phases of a test, in their order. When the races begin, the time of `firstRun` is split into
 * two: `start` lasts until the instances are ready and includes `--setup`, and `learning` is the
 * rest.
 */
export const PHASES = ['firstRun', 'start', 'learning', 'lostWrites', 'races', 'faults'] as const;
export type Phase = (typeof PHASES)[number];

/**
 * The trials without an answer. A bug that is not ignored settles the fault, so none are left then.
 */
export const trialsLeftIn = ({ trials, held, isBroken, left }: DataFaultFacts): number =>
  left ?? (isBroken ? 0 : trials - held);

export const joinedFailoverFacts = (parts: readonly FailoverFacts[]): FailoverFacts => {
  const late = parts.flatMap((part) => part.late ?? []);
  const namesOf = (kind: keyof ForgottenKeys): string[] =>
    [...new Set(parts.flatMap(({ forgottenKeys }) => forgottenKeys?.[kind] ?? []))].sort();
  const families = namesOf('families');
  const witnesses = [...new Set(parts.flatMap((part) => part.witnesses ?? []))].sort();
  return {
    ...(witnesses.length > 0 && { witnesses }),
    ...(late.length > 0 && {
      late: {
        trials: late.reduce((sum, { trials }) => sum + trials, 0),
        after: Math.max(...late.map(({ after }) => after)),
      },
    }),
    ...(families.length > 0 && { forgottenKeys: { families, counters: namesOf('counters') } }),
  };
};

/** Adds up two series of trials. The sum counts as skipped if either of them does. */
export const sumOfTrials = (first: DataFaultFacts, second: DataFaultFacts): DataFaultFacts => {
  const counts = { ...second, ...first };
  const provedBy = [...new Set([first, second].flatMap((share) => share.provedBy ?? []))].sort();
  const warned = (first.warned ?? 0) + (second.warned ?? 0);
  const repeated = (first.repeated ?? 0) + (second.repeated ?? 0);
  const lost = (first.lost ?? 0) + (second.lost ?? 0);
  const unjudged = (first.unjudged ?? 0) + (second.unjudged ?? 0);
  const left = trialsLeftIn(first) + trialsLeftIn(second);
  const joined = {
    ...counts,
    ...joinedFailoverFacts([first, second]),
    trials: first.trials + second.trials,
    held: first.held + second.held,
    ...(warned > 0 && { warned }),
    ...(repeated > 0 && { repeated }),
    ...(lost > 0 && { lost }),
    ...(unjudged > 0 && { unjudged }),
    ...(provedBy.length > 0 && { provedBy }),
  };
  // `left` is stored only if a series has it already, or if the other fields do not imply it.
  const storesLeft = 'left' in counts || left !== trialsLeftIn(joined);
  return storesLeft ? { ...joined, left } : joined;
};

/**
 * Like `sumOfTrials`, except that the sum does not count as skipped if either share has tried the
 * fault.
 */
const joinedFault = (first: DataFaultFacts, second: DataFaultFacts): DataFaultFacts => {
  const sum = sumOfTrials(first, second);
  const { skipped: _, isMoot: __, ...counts } = sum;
  const isTried = [first, second].some((share) => share.skipped === undefined && share.trials > 0);
  return isTried ? counts : sum;
};

/** Adds up the trials of two pairs of requests, or of two parts of `--shard`. */
export const joinedFaults = (
  first: DataFacts['faults'],
  second: DataFacts['faults'],
): DataFacts['faults'] =>
  Object.fromEntries(
    Object.entries({ ...second, ...first }).map(([fault, facts]) => {
      // If both have the fault, `facts` comes from the first.
      const toAdd = first[fault] && second[fault];
      return [fault, toAdd ? joinedFault(facts, toAdd) : facts];
    }),
  );

/**
 * Adds up the trials of all roles. A fault that was skipped for one role counts as skipped for the
 * whole application, unless it has shown a bug. Faults of a server are exempt, since they only need
 * to be tried for a role that has a lock.
 */
export const faultsOfAllRoles = (roles: readonly RoleFacts[]): DataFacts['faults'] =>
  Object.fromEntries(
    Object.entries(roles.map(({ faults }) => faults).reduce(joinedFaults, {})).map(
      ([fault, facts]) => {
        const [skipped] = roles.flatMap(({ faults }) => faults[fault]?.skipped ?? []);
        const countsAsSkipped = skipped !== undefined && !isServerFault(fault) && !facts.isBroken;
        return [fault, countsAsSkipped ? { ...facts, skipped } : facts];
      },
    ),
  );

/** Adds up the roles of two pairs of requests, or of two parts of `--shard`. */
export const joinedRoles = (
  first: readonly RoleFacts[],
  second: readonly RoleFacts[],
): RoleFacts[] => [
  ...first.map((role) => ({
    ...role,
    faults: joinedFaults(role.faults, second.find(({ name }) => name === role.name)?.faults ?? {}),
  })),
  ...second.filter((role) => !first.some(({ name }) => name === role.name)),
];

export const NO_SERIAL_FACTS: SerialFacts = {
  columns: [],
  tablesOfJobs: [],
  servers: [],
  unjudged: [],
};

const joinedNames = (first: NamesByPair = {}, second: NamesByPair = {}): NamesByPair => {
  const joined = { ...first };
  for (const [pair, names] of Object.entries(second)) {
    joined[pair] = [...new Set([...(joined[pair] ?? []), ...names])];
  }
  return joined;
};

export const joinedSerialFacts = (first: SerialFacts, second = NO_SERIAL_FACTS): SerialFacts => {
  const unionOf = (field: Exclude<keyof SerialFacts, 'changed' | 'changedTwice'>) => [
    ...new Set([...(first[field] ?? []), ...(second[field] ?? [])]),
  ];
  const changed = joinedNames(first.changed, second.changed);
  const changedTwice = joinedNames(first.changedTwice, second.changedTwice);
  return {
    ...(Object.keys(changed).length > 0 && { changed }),
    ...(Object.keys(changedTwice).length > 0 && { changedTwice }),
    columns: unionOf('columns'),
    tablesOfJobs: unionOf('tablesOfJobs'),
    servers: unionOf('servers'),
    unjudged: unionOf('unjudged'),
    ...Object.fromEntries(
      (['keys', 'databases', 'uncompared', 'withoutData'] as const).flatMap((field) =>
        unionOf(field).length > 0 ? [[field, unionOf(field)]] : [],
      ),
    ),
  };
};

/** A reader may not know the serial check by its name, so this says what it does. */
export const failedCheckInWords = (isSerial: boolean | undefined): string =>
  isSerial ? 'the comparison with one request at a time' : 'an invariant';

/** What has failed, as a clause. */
export const failureInWords = (
  { output, isSerial, requests }: Omit<SeenOnce, 'why' | 'folder'>,
  where = '',
): string => {
  const subject = requests ? ` for ${list(requests.map((name) => `"${name}"`))}` : '';
  return `${failedCheckInWords(isSerial)} failed${subject}${where} (${output})`;
};

/** Adds up two parts of `--shard`, which share the pairs that can conflict. */
export const joinedPairs = (first: PairFacts, second: PairFacts): PairFacts => {
  const unfinished = [...(first.unfinished ?? []), ...(second.unfinished ?? [])];
  return {
    ...first,
    raced: first.raced + second.raced,
    ...(unfinished.length > 0 && { unfinished }),
  };
};

/** The entry of `unfinished` if the test ended before it had chosen its scenarios. */
export const ALL_SCENARIOS = 'the scenarios';

/** Why a situation has no result if the time ran out, or the test stopped. */
export const ENDED_EARLY = 'the test ended early';

/** Why a situation that needs a fault has no result, if the user has asked for the races alone. */
export const RACES_ONLY = 'the test tried no faults, because of --races-only';

export const hasEndedEarly = (facts: TestFacts | undefined): boolean =>
  facts?.isOutOfTime === true || facts?.endedBy !== undefined;

/**
 * A finding of the sweep is a run whose scenario is named with this prefix and the name of its
 * trial.
 */
export const SWEEP_PREFIX = 'sweep/';
/** The prefix for a finding in the data. */
export const DATA_PREFIX = 'data/';

export const slowestOf = (
  recoveries: readonly (SlowestRecovery | undefined)[],
): SlowestRecovery | undefined =>
  recoveries
    .filter((recovery) => recovery !== undefined)
    .toSorted((a, b) => b.millis - a.millis)[0];
