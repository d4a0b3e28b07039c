/**
 * What the command `test` knows beside the results of its runs: the user's rules, and how much of
 * the planned work has an answer. These facts are stored in the JSON report. The exit code follows
 * from them and the runs alone, so `merge` and `report` come to the same answer later.
 *
 * A trial has an answer if it clearly passed or failed.
 */

import type { ChangedFiles } from './changed-files.ts';
import { isServerFault } from './data.ts';
import { type FailoverFacts, joinedFailoverFacts } from './lost-writes.ts';
import type { Occurrence } from './occurrence.ts';
import { list } from './phrases.ts';
import type { NamesByPair, Recheck } from './recheck.ts';
import type { RecordingFacts } from './recording.ts';
import type { RecoveryFacts } from './recovery.ts';
import type { RefusedAddress } from './refused-addresses.ts';
import type { Millis } from './time.ts';

/**
 * `testFactsSchema` must have the same fields. The type is not derived from it, since the package's
 * declarations must not import zod.
 */
export interface TestFacts {
  /** The full names of `--require`, such as `holder-paused`, which must be tested. */
  readonly required: readonly string[];
  /** The bugs of `--ignore`, which do not fail the test. */
  readonly ignored: readonly string[];
  /** Set with `--races-only`. The faults are then no part of the test. */
  readonly isRacesOnly?: true;
  /** The groups and scenarios of `--only`. The others are no part of the test. */
  readonly only?: readonly string[];
  /** The kinds in `--only` and `--require`, such as `recovery/demoted`. */
  readonly namedKinds?: readonly string[];
  /** The whole situations of `--skip`. Its kinds are among `recovery.untried`. */
  readonly skippedSituations?: readonly string[];
  /** Absent if the test does not ask for the recovery from failovers. */
  readonly recovery?: RecoveryFacts;
  /** The value of `--recover-within`. */
  readonly recoverWithin?: Millis;
  readonly failsOnWarnings?: true;
  readonly recheck?: Recheck;
  /** The scenarios that have no result, since the test ended early. */
  readonly unfinished: readonly string[];
  readonly isOutOfTime: boolean;
  /** What the unfinished scenarios had seen when the time ran out, as sentences. */
  readonly seenAtEnd?: readonly string[];
  /** The milliseconds of `--for`. Present if they ran out. */
  readonly timeLimit?: number;
  /** Present if the time ran out. */
  readonly timeSpent?: TimeSpent;
  /** Present if the time ran out after the test had measured its pace. */
  readonly timeNeeded?: TimeNeeded;
  /** The scenario of the first run, if its failure has ended the test. */
  readonly endedBy?: string;
  /** Says which commands of the program Redis has kept refusing, and how to get them. */
  readonly refusedCommands?: string;
  readonly refusedAddresses?: readonly RefusedAddress[];
  readonly changedFiles?: ChangedFiles;
  /** Present if the command has an invariant or the serial check. */
  readonly data?: DataFacts;
  readonly sweep: {
    /** How many queries of the lock get faults. */
    readonly requests: number;
    /** Further queries of the lock, which got no faults. */
    readonly leftOut?: number;
    readonly trials: number;
    /** How many of the planned trials have an answer. */
    readonly tried: number;
    /** Why the sweep did not begin, or why its last trial without an answer has none. */
    readonly doubt?: string;
    /** The slowest recovery of a trial, if the lock has missed a deadline and then come back. */
    readonly slowest?: SlowestRecovery;
    /** Why the sweep does not apply to this lock. */
    readonly skipped?: string;
  };
}

/**
 * The phases of a test, in their order. When the races begin, the time of `firstRun` is split into
 * two: `start` lasts until the instances are ready and includes `--setup`, and `learning` is the
 * rest.
 */
export const PHASES = ['firstRun', 'start', 'learning', 'lostWrites', 'races', 'faults'] as const;
export type Phase = (typeof PHASES)[number];

/** The milliseconds of each phase that has begun. */
export type TimeSpent = Readonly<Partial<Record<Phase, number>>>;

/** How long the whole test takes at the pace that it has measured, including the time so far. */
export interface TimeNeeded {
  readonly millis: number;
  /** Some faults are not planned yet, so their time comes on top. */
  readonly isAtLeast?: true;
}

/** The trials of the user's data under one kind of fault. */
export interface DataFaultFacts extends FailoverFacts {
  readonly trials: number;
  /** The trials after which every invariant held. */
  readonly held: number;
  /**
   * How many of the trials in `held` showed a difference from the serial orders that proves no bug.
   */
  readonly warned?: number;
  /** In how many of the trials in `held` a call to the work address took effect again. */
  readonly repeated?: number;
  /** In how many of the trials in `warned` a failover has lost confirmed work. */
  readonly lost?: number;
  /** How many of the trials in `held` prove nothing, since their results could not be compared. */
  readonly unjudged?: number;
  /** A trial has broken an invariant, and did so again when it was repeated. */
  readonly isBroken?: true;
  /**
   * The scenarios of the runs that prove the bugs which this fault has shown. Each bug is proved
   * once, so such a run may have had another fault.
   */
  readonly provedBy?: readonly string[];
  /**
   * The number of trials without an answer, if the other fields do not imply it. That happens when
   * the trials went on after a bug, because `--ignore` names it or other pairs of requests
   * remained. Read it through `trialsLeftIn`.
   */
  readonly left?: number;
  /**
   * Why this fault was not tried. If the fault does not apply, `trials` is 0. If the test itself
   * failed to prepare it, `trials` has the planned number, and all of them lack an answer.
   */
  readonly skipped?: string;
  /** The skipped fault has nothing to test in this application, and so leaves no gap. */
  readonly isMoot?: true;
  /** Why the fault was left out on one server, although another has got it. */
  readonly untried?: string;
  /**
   * A trial has ended while its job was still waiting to be done again, so the fault has no answer.
   * This says where the job was stored. That trial is not among `trials`.
   */
  readonly unfinishedJob?: string;
}

/**
 * The trials without an answer. A bug that is not ignored settles the fault, so none are left then.
 */
export const trialsLeftIn = ({ trials, held, isBroken, left }: DataFaultFacts): number =>
  left ?? (isBroken ? 0 : trials - held);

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
 * The trials that aim at one role of an application. All races are counted under the first role.
 */
export interface RoleFacts {
  readonly name: string;
  /** Set unless this is the role that gets the requests. */
  readonly isWorker?: true;
  readonly faults: DataFacts['faults'];
}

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

/** What the serial check has left out, or could not judge. */
export interface SerialFacts {
  /**
   * The columns whose values differ even if the same requests are repeated in the same order, such
   * as `orders.id`.
   */
  readonly columns: readonly string[];
  /** The rows that background jobs write to these tables were left out. */
  readonly tablesOfJobs: readonly string[];
  /** The servers whose data was not compared at all, such as `redis-1`. */
  readonly servers: readonly string[];
  /**
   * A sentence for each pair of requests that could not be judged. It keeps the test from passing.
   */
  readonly unjudged: readonly string[];
  /** The patterns of the changed keys that were left out. */
  readonly keys?: readonly string[];
  /** The further databases of an SQL server that could not be read. */
  readonly databases?: readonly string[];
  /** The requests of which no write was compared. */
  readonly uncompared?: readonly string[];
  /**
   * The requests in `uncompared` that were not even seen to change anything. A test with only such
   * requests cannot pass.
   */
  readonly withoutData?: readonly string[];
  /** For each pair, the columns, tables and keys that its serial orders change. */
  readonly changed?: NamesByPair;
  /**
   * For each request that is paired with itself, the columns, tables and keys that its second call
   * changes again, when the two calls run one after the other.
   */
  readonly changedTwice?: NamesByPair;
}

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

/** A failure of a check that was seen, but not confirmed. It keeps the test from passing. */
export interface SeenOnce {
  readonly trial: string;
  /** What the invariant printed, such as `false, orders = 2`. */
  readonly output: string;
  /** No invariant has failed, but only the serial check. */
  readonly isSerial?: true;
  /** The names of the trial's requests. Absent with a single `--load`. */
  readonly requests?: readonly string[];
  /** Why it is not confirmed, as a clause. */
  readonly why: string;
  /** The run folder with its evidence. */
  readonly folder: string;
}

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

export interface PairFacts {
  readonly requests: number;
  /** The pairs whose races have an answer. */
  readonly raced: number;
  /** The pairs that cannot conflict. */
  readonly skipped: number;
  /** The pairs whose races lack an answer, such as `pay with cancel`. Absent if there are none. */
  readonly unfinished?: readonly string[];
}

/** Adds up two parts of `--shard`, which share the pairs that can conflict. */
export const joinedPairs = (first: PairFacts, second: PairFacts): PairFacts => {
  const unfinished = [...(first.unfinished ?? []), ...(second.unfinished ?? [])];
  return {
    ...first,
    raced: first.raced + second.raced,
    ...(unfinished.length > 0 && { unfinished }),
  };
};

export interface DataFacts {
  /**
   * The number of queries in one call, or in one call of each `--request`. It is 0 if the
   * invariants were only checked after each scenario.
   */
  readonly requests: number;
  /** By the name of the fault, such as `race` or `pause`. */
  readonly faults: Readonly<Record<string, DataFaultFacts>>;
  /** Present if the application has workers. A worker role that never got a job is left out. */
  readonly roles?: readonly RoleFacts[];
  /** Present with several `--request`s. */
  readonly pairs?: PairFacts;
  /** Present with `--client` or `--record`. */
  readonly recording?: RecordingFacts;
  /** Present if the serial check is on. */
  readonly serial?: SerialFacts;
  /** Set if the user has given `--verify` or `--verify-sql`. */
  readonly hasInvariant?: true;
  /** Set if the calls show neither a lock nor jobs. */
  readonly showsNoLock?: true;
  /** How many trials were not planned, because a call has too many queries. */
  readonly leftOut?: number;
  /** The milliseconds for which calls were held back, to pass the application's own timeouts. */
  readonly heldFor?: number;
  readonly seenOnce?: readonly SeenOnce[];
  readonly occurrences?: readonly Occurrence[];
  /** The pairs whose races, or whose faults, have all been tried. */
  readonly searched?: Readonly<Record<'race' | 'fault', readonly string[]>>;
  /** Remarks on the invariants or the application, which fail nothing. */
  readonly warnings?: readonly string[];
  /** Why trials have no answer. */
  readonly doubt?: string;
  /**
   * The milliseconds for which no other instance took over the work that a killed one had claimed.
   */
  readonly claimKeptFor?: number;
  /** Why the lock itself was not tested. */
  readonly withoutLock?: string;
  /** Why the test could not follow the lock. */
  readonly lockError?: string;
}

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

export interface SlowestRecovery {
  readonly millis: number;
  /** What was slow, and after which fault. */
  readonly text: string;
}

export const slowestOf = (
  recoveries: readonly (SlowestRecovery | undefined)[],
): SlowestRecovery | undefined =>
  recoveries
    .filter((recovery) => recovery !== undefined)
    .toSorted((a, b) => b.millis - a.millis)[0];
