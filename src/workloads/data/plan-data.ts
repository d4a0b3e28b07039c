/**
 * Builds the trials of the data, and turns them into a story, the list of steps that a run plays.
 * Such a trial, here called a case, holds back one request of a call to the user's service while a
 * second instance makes the same call. It may also inject a fault meanwhile, such as a pause of the
 * first instance or a restart of the lock's server.
 */

import {
  type CallProfile,
  type CallRequest,
  DATA_NODE,
  type DataFault,
  type DataTrial,
  isServerFault,
} from '../../model/data.ts';
import { holds } from '../../model/expectation.ts';
import type { FaultSpec } from '../../model/fault-kinds.ts';
import type { Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { hasAbility, type TopologyKind, topologiesLike } from '../../model/topology.ts';
import { type Trial, VICTIM } from '../../model/trial.ts';
import type { PlannedTrial } from '../../search/planned-trial.ts';
import { COPIES } from './data-bed.ts';
import type { DataService } from './data-service.ts';

/** How far a clock jump moves the servers' clocks at least. */
const CLOCK_JUMP: Millis = 60_000;

/**
 * How many requests of a call get each fault, at most. Races, pauses and kills find most bugs. The
 * remaining faults rarely find more, so they get few requests.
 */
const MOST_REQUESTS: Readonly<Record<DataFault, number>> = {
  race: 200,
  pause: 24,
  kill: 24,
  delay: 4,
  cut: 4,
  restart: 4,
  'clock-jump': 4,
  failover: 2,
};

export interface DataCase extends PlannedTrial {
  readonly trial: Trial & { readonly data: DataTrial };
  /** It only measures how soon a second call gets in after a kill. Its invariants do not count. */
  readonly timesTakeover?: true;
}

export const KILL_HOLDER: FaultSpec = { kind: 'kill-contender', contender: VICTIM };

/** The only trial of the first run. It makes calls one after the other, to learn their requests. */
export const LEARNING: DataCase = {
  name: 'calls-in-turn',
  trial: { phase: 'working', data: { fault: 'learn' } },
  isCold: true,
};

/**
 * Only a failover needs all the servers of `--on`. Other trials run on a single server of that
 * kind, if there is such a topology.
 */
export const topologyOfCases = (
  cases: readonly PlannedTrial[],
  { on }: DataService,
): TopologyKind => {
  const hasFailover = cases.some(({ trial }) => trial.data?.fault === 'failover');
  // The list is, for example, `['etcd', 'etcd-single']`, or only `['sentinel']`.
  return topologiesLike(on).at(hasFailover ? 0 : -1) as TopologyKind;
};

/** The trials make every call, so the times for holding, thinking and retrying are not used. */
export const storyOfCases = (cases: readonly PlannedTrial[], { ttl }: DataService): Story => ({
  workload: {
    contenders: COPIES.length,
    ttl,
    hold: [0, 0],
    think: [0, 0],
    retry: [0, 0],
    waiting: COPIES,
    // A cold run makes no warm-up calls.
    ...(cases[0]?.isCold && { cold: true }),
  },
  steps: cases.map(({ name, trial }) => ({ name, when: { on: 'previous' }, trial })),
  // Only the invariants count. No lock need be granted afterwards, or be held during a fault.
  recovery: { grants: 0, within: 1_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('its invariants hold whatever happens to a call'),
});

/** What the races have shown. A race is a trial without a fault, and all races are run first. */
export interface RaceResults {
  readonly service: DataService;
  /** The servers on which every trial but a failover runs. */
  readonly fewestServers: TopologyKind;
  readonly calls: CallProfile;
  /** The servers at which a second call was kept out, which are those of the lock. */
  readonly barriers: readonly string[];
}

/**
 * What a trial injects while its request is held back.
 * @returns undefined if holding the request is the whole fault, and a string with the reason if the
 *   fault cannot be tried on these servers
 */
export const faultFor = (fault: DataFault, races: RaceResults): FaultSpec | string | undefined => {
  if (fault === 'pause') return { kind: 'stop-contender', contender: VICTIM };
  if (fault === 'kill') return KILL_HOLDER;
  if (!isServerFault(fault)) return undefined;
  // The remaining faults hit the lock's server. `DATA_NODE` is the database of `--data`.
  const [lockServer] = races.barriers.filter((node) => node !== DATA_NODE);
  if (lockServer === undefined) {
    return races.barriers.length > 0
      ? "its only lock is in the data's own server"
      : 'it has no lock to lose';
  }
  if (fault === 'clock-jump') return clockJumpFor(races);
  return fault === 'failover' ? failoverFor(lockServer, races) : restartFor(lockServer, races);
};

const WOULD_LOSE_DATA = "the data's own server would lose writes";

/**
 * Whether the data survives the loss of the lock's server: the user has given `--data`, or a call
 * writes to another of the user's own servers (`other`).
 */
const hasDataElsewhere = (lockServer: string, { service, calls }: RaceResults): boolean =>
  service.source.data !== undefined ||
  (service.on === 'other' &&
    calls.requests.some(({ node, writes }) => writes && node !== lockServer));

/**
 * The jump must pass the end of the lease. `protocol` means that the test knows this kind of
 * server.
 */
const clockJumpFor = ({ service: { on }, calls }: RaceResults): FaultSpec | string =>
  hasAbility(on, 'protocol') && on !== 'kubernetes'
    ? { kind: 'step-clock', nodes: 'all', by: Math.max(CLOCK_JUMP, 2 * (calls.lease ?? 0)) }
    : 'the test cannot move the clock of these servers';

const failoverFor = (lockServer: string, races: RaceResults): FaultSpec | string => {
  const hasStandby = hasAbility(races.service.on, 'succession');
  if (!hasStandby) return 'no server can take over';
  return hasDataElsewhere(lockServer, races) ? { kind: 'kill', nodes: 'primary' } : WOULD_LOSE_DATA;
};

const restartFor = (lockServer: string, races: RaceResults): FaultSpec | string => {
  const { service, fewestServers } = races;
  const isDurable = service.on.startsWith('postgresql') || lockServer === 'mysql';
  if (!isDurable && !hasDataElsewhere(lockServer, races)) return WOULD_LOSE_DATA;
  const isRedisWithFailover =
    hasAbility(fewestServers, 'redis') && hasAbility(fewestServers, 'succession');
  if (isRedisWithFailover) {
    return 'a restart of the primary is a failover';
  }
  return { kind: 'kill', nodes: service.on === 'other' ? lockServer : 'all' };
};

/** Describes a request in a trial's name: the shape `UPDATE stock 0b0b0b` gives `update-stock`. */
const slugOf = ({ shape, followedBy = shape }: CallRequest): string =>
  followedBy
    .replace(/ [\da-f]{6}$/, '')
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-')
    .slice(0, 30)
    .replace(/-$/, '');

/**
 * One trial of the fault for each of these requests. Writes come first, since a holder that has
 * lost its lock does most harm there. A request's number in its call makes the name unique.
 * `patience` is how long a second call that is kept out goes on trying.
 */
export const casesAt = (
  fault: DataFault,
  requests: readonly CallRequest[],
  calls: CallProfile,
  { spec, patience }: { readonly spec?: FaultSpec | undefined; readonly patience?: Millis } = {},
): DataCase[] =>
  requests
    .toSorted((first, second) => Number(!first.writes) - Number(!second.writes))
    .slice(0, MOST_REQUESTS[fault])
    .map((at) => ({
      name: `${fault}-at-${calls.requests.indexOf(at) + 1}-${slugOf(at)}`,
      trial: {
        phase: 'working',
        data: { fault, at, ...(patience !== undefined && { patience }) },
        ...(spec && { fault: spec }),
      },
      // The other faults are planned from the outcomes of all races, so no race may be dropped.
      ...(fault === 'race' && { isEssential: true }),
      // `isAlone` gives a trial fresh servers. It needs those if the data cannot be restored, or if
      // it replaces the primary.
      ...((!calls.restores || fault === 'failover') && { isAlone: true }),
      // Without a restore, a warm-up would change the data before the trial.
      ...(!calls.restores && { isCold: true }),
    }));

/** The same fault between two calls, which shows whether it destroys data by itself. */
export const controlOf = ({ name, trial }: DataCase): DataCase => ({
  name: `${name}-control`,
  trial: { ...trial, data: { fault: trial.data.fault } },
  isCold: true,
});
