/** Plans the trials of the data, and turns them into stories. */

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
import { can, type TopologyKind } from '../../model/topology.ts';
import { type Trial, VICTIM } from '../../model/trial.ts';
import type { PlannedTrial } from '../lock/sweep/plan-trials.ts';
import { COPIES } from './data-bed.ts';
import type { DataService } from './data-service.ts';

const CLOCK_JUMP: Millis = 60_000;

/**
 * The most requests of a call that get each fault. The others of a fault only repeat what a pause
 * shows, in another way.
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
}

export const LEARNING: DataCase = {
  name: 'calls-in-turn',
  trial: { phase: 'working', data: { fault: 'learn' } },
  isCold: true,
};

export const storyOfCases = (cases: readonly PlannedTrial[], { ttl }: DataService): Story => ({
  workload: {
    contenders: COPIES.length,
    ttl,
    hold: [0, 0],
    think: [0, 0],
    retry: [0, 0],
    waiting: COPIES,
    ...(cases[0]?.isCold && { cold: true }),
  },
  steps: cases.map(({ name, trial }) => ({ name, when: { on: 'previous' }, trial })),
  recovery: { grants: 0, within: 1_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('its invariants hold whatever happens to a call'),
});

/** What the races have shown. */
export interface Terrain {
  readonly service: DataService;
  /** Where every trial but a failover runs. */
  readonly fewestServers: TopologyKind;
  readonly calls: CallProfile;
  /** The servers at which a rival was kept out. */
  readonly barriers: readonly string[];
}

/**
 * The fault of the catalogue, if the trial has one. A text is the reason why the fault cannot be
 * tried.
 */
export const faultFor = (
  fault: DataFault,
  { service: { on, source }, fewestServers, calls, barriers }: Terrain,
): FaultSpec | string | undefined => {
  if (fault === 'pause' || fault === 'kill') {
    return { kind: fault === 'pause' ? 'stop-contender' : 'kill-contender', contender: VICTIM };
  }
  if (!isServerFault(fault)) return undefined;
  const [lockServer] = barriers.filter((node) => node !== DATA_NODE);
  if (lockServer === undefined) {
    return barriers.length > 0
      ? "its only lock is in the data's own server"
      : 'it has no lock to lose';
  }
  const hasDataElsewhere =
    source.data !== undefined ||
    (on === 'other' && calls.requests.some(({ node, writes }) => writes && node !== lockServer));
  if (fault === 'clock-jump') {
    return can(on, 'protocol') && on !== 'kubernetes'
      ? { kind: 'step-clock', nodes: 'all', by: Math.max(CLOCK_JUMP, 2 * (calls.lease ?? 0)) }
      : 'the test cannot move the clock of these servers';
  }
  if (fault === 'failover' && !can(on, 'succession')) return 'no server can take over';
  const isDurable = on.startsWith('postgresql') || lockServer === 'mysql';
  if (!hasDataElsewhere && (fault === 'failover' || !isDurable)) {
    return "the data's own server would lose writes";
  }
  if (fault === 'failover') return { kind: 'kill', nodes: 'primary' };
  return can(fewestServers, 'redis') && can(fewestServers, 'succession')
    ? 'a restart of the primary is a failover'
    : { kind: 'kill', nodes: on === 'other' ? lockServer : 'all' };
};

const slugOf = ({ shape, followedBy = shape }: CallRequest): string =>
  followedBy
    .replace(/ [\da-f]{6}$/, '')
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-')
    .slice(0, 30)
    .replace(/-$/, '');

/**
 * Writes come first, since a holder does most harm there. A request's number in its call makes the
 * name unique.
 */
export const casesAt = (
  fault: DataFault,
  requests: readonly CallRequest[],
  calls: CallProfile,
  { spec, patience }: { readonly spec?: FaultSpec | undefined; readonly patience?: Millis } = {},
): DataCase[] =>
  requests
    .toSorted((one, other) => Number(!one.writes) - Number(!other.writes))
    .slice(0, MOST_REQUESTS[fault])
    .map((at) => ({
      name: `${fault}-at-${calls.requests.indexOf(at) + 1}-${slugOf(at)}`,
      trial: {
        phase: 'working',
        data: { fault, at, ...(patience !== undefined && { patience }) },
        ...(spec && { fault: spec }),
      },
      ...((!calls.restores || fault === 'failover') && { isAlone: true }),
      ...(!calls.restores && { isCold: true }),
    }));

/** The same fault between two calls. */
export const controlOf = ({ name, trial }: DataCase): DataCase => ({
  name: `${name}-control`,
  trial: { ...trial, data: { fault: trial.data.fault } },
  isCold: true,
});
