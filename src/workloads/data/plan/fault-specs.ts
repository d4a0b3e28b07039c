/**
 * Chooses the fault of the catalogue (src/faults) that a trial of the data injects, or says why
 * that fault cannot be tried on these servers. A fault of a server aims at the server that has kept
 * the rival out, and never destroys the data itself.
 */

import { whyNoReplicaInStack } from '../../../faults/server-failures/catalogue.ts';
import {
  type LockLoss,
  lockLossNamed,
  type ServerFailure,
} from '../../../faults/server-failures/lock-losses.ts';
import { type CallProfile, DATA_NODE, type DataFault, isDataApart } from '../../../model/data.ts';
import type { FaultSpec } from '../../../model/fault-kinds.ts';
import { timeIn } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { VICTIM } from '../../../model/trial.ts';
import { type FailingServer, mentionOf, serverAt } from '../../../testbed/app-servers.ts';
import type { DataService } from '../data-service.ts';

/** The time from SIGTERM to SIGKILL without `--grace`, as in `docker stop`. */
const DEFAULT_GRACE: Millis = 10_000;

export const KILL_HOLDER: FaultSpec = { kind: 'kill-contender', contender: VICTIM };

export interface FaultTargets {
  readonly service: DataService;
  /** The servers on which every trial but a failover runs. */
  readonly fewestServers: TopologyKind;
  readonly profile: CallProfile;
  /** The servers at which the rival was kept out, and which therefore have the lock. */
  readonly barriers: readonly string[];
}

/**
 * What a trial injects while its query is held back.
 * @returns undefined if holding the query is the whole fault, and a string with the reason if the
 *   fault cannot be tried on these servers
 */
export const faultFor = (
  fault: DataFault,
  targets: FaultTargets,
): FaultSpec | string | undefined => {
  if (fault === 'pause') return { kind: 'stop-contender', contender: VICTIM };
  if (fault === 'kill') return KILL_HOLDER;
  if (fault === 'deploy') {
    const exitWithin = timeIn('--grace', targets.service.source.service?.grace) ?? DEFAULT_GRACE;
    return { kind: 'terminate-contender', contender: VICTIM, exitWithin };
  }
  const lockLoss = lockLossNamed(fault);
  return lockLoss && serverFaultFor(fault, lockLoss, targets);
};

const serverFaultFor = (
  fault: DataFault,
  lockLoss: LockLoss,
  targets: FaultTargets,
): FaultSpec | string => {
  // `DATA_NODE` is the database of `--data`.
  const [lockServer] = targets.barriers.filter((node) => node !== DATA_NODE);
  if (lockServer === undefined) {
    const { data } = targets.service.source;
    const server = data === 'redis' ? 'the Redis of --data' : 'the server that stores your data';
    return targets.barriers.length > 0
      ? `the test injects no faults into ${server}`
      : 'the test found no lock that this could take away, since no request had to wait for another';
  }
  const { on, servers } = targets.service;
  const hasReplica = failingServerFor(fault, targets) !== undefined;
  const isInStack = serverAt(lockServer, servers).origin === 'compose';
  if (isInStack && lockLoss.needs === 'replicas' && !hasReplica)
    return whyNoReplicaInStack(servers);
  const failure = lockLoss.on(hasReplica ? 'managed' : on, targets.profile.lease);
  if ('whyNot' in failure) return failure.whyNot;
  const harmsData =
    needsDataElsewhere(failure, lockServer, targets) && !hasDataElsewhere(lockServer, targets);
  const inject = (harmsData ? failure.lossless : failure)?.fault.inject;
  if (!inject) return WOULD_LOSE_DATA;
  return lockLoss.needs === 'replicas'
    ? onShardOf(inject, lockServer, targets)
    : onFewestServers(inject, lockServer, targets);
};

export const failingServerFor = (
  fault: DataFault,
  { service, barriers }: FaultTargets,
): FailingServer | undefined => {
  const [lockServer = ''] = barriers.filter((node) => node !== DATA_NODE);
  return fault === 'failover' ? mentionOf(serverAt(lockServer, service.servers)) : undefined;
};

const WOULD_LOSE_DATA = 'the same server stores your data, and that would be lost in any case';

/**
 * Whether the data survives the loss of the lock's server: the user has given `--data`, or a call
 * writes to another of the user's own servers (`other`).
 */
const hasDataElsewhere = (lockServer: string, { service, profile }: FaultTargets): boolean =>
  isDataApart(service.source.data, service.on) ||
  (service.on === 'other' &&
    profile.requests.some(({ node, writes }) => writes && node !== lockServer));

const needsDataElsewhere = (
  { fault, loss, canLoseWrites }: ServerFailure,
  lockServer: string,
  { service, profile }: FaultTargets,
): boolean => {
  // The layout knows nothing of the user's own servers, but one that speaks SQL keeps its rows.
  if (service.on === 'other' && profile.sqlServers?.includes(lockServer)) return false;
  // Servers such as etcd lose nothing, but the test cannot read or restore data that they store.
  return canLoseWrites || (fault.inject.kind === 'kill' && loss.of === 'nothing');
};

/**
 * Each shard of a Redis Cluster has a primary. If the rival was kept out on several, the lock's key
 * changes, and the run must find the shard from the keys of the delayed request.
 */
const onShardOf = (
  fault: FaultSpec,
  lockServer: string,
  { service, barriers }: FaultTargets,
): FaultSpec => {
  const isOnlyBarrier = barriers.every((node) => node === lockServer || node === DATA_NODE);
  return service.on === 'cluster' && isOnlyBarrier
    ? { ...fault, nodes: `primary of ${lockServer}` }
    : fault;
};

/** A fault that needs no replica hits all of our servers, or the one of the user's with the lock. */
const onFewestServers = (
  fault: FaultSpec,
  lockServer: string,
  { fewestServers }: FaultTargets,
): FaultSpec | string =>
  fault.kind === 'kill' && hasAbility(fewestServers, 'succession')
    ? 'on these servers, a restart of the primary is a failover'
    : { ...fault, nodes: fewestServers === 'other' ? lockServer : 'all' };
