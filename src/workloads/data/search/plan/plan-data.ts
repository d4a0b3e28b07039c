/**
 * What the planners of the data's trials share: the form of a case, the kinds of place at which
 * trials aim, and the story that plays cases as the steps of a run.
 */

import { serverFailureOn } from '../../../../faults/server-failures/lock-losses.ts';
import { effectsIn, followUpOf, sendsWait } from '../../../../model/call-profile.ts';
import { interruptsCall } from '../../../../model/data.ts';
import { holds } from '../../../../model/expectation.ts';
import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import { instancesOf } from '../../../../model/roles.ts';
import type { Servers, Story } from '../../../../model/scenario.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import { type TopologyKind, topologiesLike } from '../../../../model/topology.ts';
import type { PlannedTrial } from '../../../../search/planned-trial.ts';
import { type AppServer, type FailingServer, mentionOf } from '../../../../testbed/app-servers.ts';
import { isReplicaSet } from '../../../../testbed/stores-servers.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { PAIR_SEARCH_STEP } from '../../learn/recording/learn-recording.ts';
import { failsOver, needsOf } from '../../play/rounds/script.ts';
import type { StoredTrial } from '../../play/rounds/steps.ts';
import type { DataService } from '../../service/data-service.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';

export interface DataStep extends PlannedTrial {
  /** Set if the server that fails over gets its replica only for this trial. */
  readonly failing?: FailingServer;
  /** The settings with which the servers must start, unless they follow from the fault. */
  readonly servers?: Servers;
}

export interface DataCase extends DataStep {
  readonly trial: StoredTrial;
  /** Although it belongs to a series, its run must have had no failover before. */
  readonly needsRunWithoutFailover?: true;
}

/** The step that makes calls one after the other, to learn their queries. */
export const LEARNING: PlannedTrial = {
  name: 'calls-in-turn',
  trial: { phase: 'working', data: { fault: 'learn' } },
};

/**
 * Looks for further pairs of recorded requests. It waits in the queue like a trial, so that one run
 * searches while the others go on racing.
 */
export const PAIR_SEARCH: DataCase = {
  name: PAIR_SEARCH_STEP,
  trial: { phase: 'working', data: { fault: 'race' } },
};

export const isPairSearch = ({ name }: DataCase): boolean => name === PAIR_SEARCH.name;

/** One of the two replicas under Sentinel. */
const LAGGING_REPLICA = 'redis-7';
/** Sentinel prefers the replica with the lowest priority, whatever it has received. */
const PREFERRED = { 'replica-priority': '10' };

/**
 * WAIT for one replica refuses a request while all replicas lag, and so would look safe. But the
 * one that takes over may be the only one that lags.
 */
const laggingReplicaOf = (
  profile: CallProfile,
  server: AppServer | undefined,
): Pick<DataTrial, 'laggingReplica'> =>
  server?.topology === 'sentinel' && sendsWait(profile) ? { laggingReplica: LAGGING_REPLICA } : {};

const serversOfCases = (cases: readonly DataStep[]): Pick<Story, 'servers'> => {
  const [replica] = cases.flatMap(({ trial }) => trial.data?.laggingReplica ?? []);
  if (replica) return { servers: { nodes: { [replica]: PREFERRED } } };
  const [servers] = cases.flatMap(({ trial: { data, fault }, failing, servers: stated }) => {
    if (stated) return stated;
    const topology = failing?.failingTopology;
    if (!data || !topology || typeof fault !== 'object') return [];
    return serverFailureOn(data.fault, topology, fault)?.servers ?? [];
  });
  return servers ? { servers } : {};
};

/**
 * Only their own failover needs all the servers of `--on`. Other trials run on a single server of that
 * kind, if there is such a topology. In a test of failovers, Redis always has its replica, so that
 * any run can go on with a failover.
 */
export const topologyOfCases = (cases: readonly DataStep[], service: DataService): TopologyKind => {
  const { on, isOnlyFailovers } = service;
  const needsReplicas =
    (isOnlyFailovers && isReplicaSet(on)) ||
    cases.some(({ trial, failing }) => !failing && failsOver(trial));
  // The list has the full topology first and the smallest last, as in `['etcd', 'etcd-single']`.
  return topologiesLike(on).at(needsReplicas ? 0 : -1) as TopologyKind;
};

/** The trials make every call, so the times for holding, thinking and retrying are not used. */
export const storyOfCases = (cases: readonly DataStep[], { ttl, source }: DataService): Story => ({
  workload: {
    contenders: instancesOf(source).length,
    ttl,
    hold: [0, 0],
    think: [0, 0],
    retry: [0, 0],
    waiting: instancesOf(source),
    ...(cases.some(({ isCold }) => isCold) && { cold: true }),
  },
  ...serversOfCases(cases),
  steps: cases.map(({ name, trial }) => ({ name, when: { on: 'previous' }, trial })),
  // Only the invariants count. No lock need be granted afterwards, or be held during a fault.
  recovery: { grants: 0, within: 1_000, ...cases.find(({ failing }) => failing)?.failing },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('its invariants hold whatever happens to a request'),
});

const slugOfText = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-')
    .slice(0, 30)
    .replace(/-$/, '');

/** Describes a query in a trial's name: the shape `UPDATE stock 0b0b0b` gives `update-stock`. */
export const slugOf = ({ shape, followedBy = shape }: CallQuery): string =>
  slugOfText(followedBy.replace(/ [\da-f]{6}$/, ''));

/** A query's number in its call makes the name unique, as in `race-at-3-update-stock`. */
const nameOf = (
  {
    fault,
    at,
    beforeCommit,
    beforeReply,
    oneInstance,
    jobDeadline,
    afterJob,
    ofLeader,
    followUp,
  }: DataTrial,
  { requests: places }: CallProfile,
  { server }: FailingServer = {},
): string =>
  [
    fault,
    at ? 'at' : 'plain',
    at && !ofLeader && String(places.indexOf(at) + 1),
    at && slugOf(at),
    at?.worker && `in-${at.worker}`,
    jobDeadline !== undefined && !interruptsCall(fault) && 'past-its-job-timeout',
    beforeCommit && 'before-its-commit',
    beforeReply && 'before-its-reply',
    server && `of-${slugOfText(server)}`,
    afterJob && 'after-its-job',
    ofLeader && 'of-a-task',
    followUp === 'new' && 'with-a-new-request',
    oneInstance && 'in-one-instance',
  ]
    .filter(Boolean)
    .join('-');

/**
 * @param spec the fault that is injected while the query is held back
 * @param server set if the trial fails it over
 */
export const caseOf = (
  aim: StoredTrial['data'],
  profile: CallProfile,
  spec?: FaultSpec,
  server?: AppServer,
): DataCase => {
  const data = { ...aim, ...laggingReplicaOf(profile, server) };
  const failing = server && mentionOf(server);
  // Without a restore, a warm-up would change the data before the trial.
  const isCold = !profile.restores || data.at?.isFirstOnly;
  const needs = needsOf(data.fault);
  return {
    name: nameOf(data, profile, failing),
    ...(failing && { failing }),
    trial: { phase: 'working', data, ...(spec && { fault: spec }) },
    // `isAlone` gives a trial fresh servers. A failover needs them, since it replaces the primary.
    ...((isCold || needs === 'replicas') && { isAlone: true }),
    ...(isCold && { isCold: true }),
    // A server's clock can be moved only if it was started for that, so clock jumps form a series
    // that has its own runs.
    ...(needs === 'movable-clock' && { series: data.fault }),
  };
};

export const alone = (dataCase: DataCase): DataCase => ({ ...dataCase, isAlone: true });

/** Asks for whichever run is up. */
export const ON_ANY_RUN: DataCase = {
  name: 'on-any-run',
  trial: { phase: 'working', data: { fault: 'race' } },
};

/** Asks for a run without a restore or a warm-up, whose director says what it is to play. */
export const ON_FRESH_SERVERS: DataCase = {
  ...ON_ANY_RUN,
  name: 'on-fresh-servers',
  isCold: true,
  isAlone: true,
};

/** The same fault between two calls, which shows whether it destroys data by itself. */
export const faultControlOf = ({ name, trial, ...serverNeeds }: DataCase): DataCase => {
  const { fault, pair, laggingReplica } = trial.data;
  return {
    ...serverNeeds,
    name: `${name}-control`,
    trial: {
      ...trial,
      data: {
        fault,
        ...(pair && { pair }),
        ...(laggingReplica && { laggingReplica }),
      },
    },
  };
};

/** The same trial, with these changes to its description. */
export const varied = (dataCase: DataCase, changes: Omit<DataTrial, 'fault'>): DataCase => ({
  ...dataCase,
  trial: { ...dataCase.trial, data: { ...dataCase.trial.data, ...changes } },
});

export const probeOf = (race: DataCase): DataCase => varied(race, { isProbe: true });

/** The trials that a passed trial has shown to be needed. Each is the same, but holds both calls. */
export const rivalHoldsAfter = (
  passed: DataCase,
  outcome: TrialOutcome | undefined,
): DataCase[] => {
  const { rivalPlaces = [] } = outcome?.result === 'holds' ? outcome : {};
  return rivalPlaces.map((rivalAt, index) => ({
    ...varied(passed, { rivalAt }),
    name: `${passed.name}-and-other-at-${slugOf(rivalAt)}${index > 0 ? `-${index + 1}` : ''}`,
  }));
};

/** The calls of a failed trial one after the other, without any fault. */
export const inTurnOf = (
  { name, isCold, trial: { data } }: DataCase,
  calls: readonly PlannedCall[],
): DataCase => {
  const { pair } = data;
  const followUp = followUpOf(data);
  return {
    name: `${name}-in-turn`,
    trial: {
      phase: 'working',
      data: {
        fault: 'race',
        inTurn: calls.map(({ instance }) => instance),
        sides: calls.map(({ side }) => side),
        ...(pair && { pair }),
        ...(followUp && { followUp }),
      },
    },
    ...(isCold && { isCold, isAlone: true }),
  };
};

/** The profile with only the places of this worker, or of web. */
export const ofRole = (profile: CallProfile, worker: string | undefined): CallProfile => ({
  ...profile,
  requests: profile.requests.filter((at) => at.worker === worker),
});

/**
 * The places at which a call does most harm if it has lost its lock: its effects, and its writes
 * within a transaction (the purpose `write`). Of several such writes in a row, the first stands for
 * all.
 */
export const stalePlacesIn = ({ requests: places }: CallProfile): CallQuery[] => {
  const effects = effectsIn(places);
  return places.filter(
    (at, index) =>
      effects.includes(at) || (at.role === 'write' && places[index - 1]?.role !== 'write'),
  );
};

/** The places of `stalePlacesIn` without the commands of a queue, which no lock guards. */
export const ownStalePlacesIn = (profile: CallProfile): CallQuery[] =>
  stalePlacesIn(profile).filter(({ isQueue }) => !isQueue);

/**
 * The places at which a kill is tried. The writes within a transaction (the purpose `write`) vanish
 * together, so its commit stands for them. A write to a cache gets a kill only if it is the first
 * after an effect, since it may mark that work as done.
 */
export const killPlacesIn = ({ requests }: CallProfile): CallQuery[] => {
  const writes = requests.filter(({ writes, role }) => writes && role !== 'write');
  const places = writes.filter(
    ({ role }, index) => role !== 'cache' || (writes[index - 1]?.role ?? 'cache') !== 'cache',
  );
  return places.length > 0 ? places : requests.slice(-1);
};
