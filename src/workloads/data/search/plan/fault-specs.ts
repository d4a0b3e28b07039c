/**
 * Chooses the fault of the catalogue (src/faults) that a trial of the data injects, or says why
 * that fault cannot be tried on these servers. A fault of a server aims at the server that has kept
 * the rival out, and never destroys the data itself.
 */

import { whyNoReplicaInStack } from '../../../../faults/server-failures/catalogue.ts';
import {
  type LockLoss,
  lockLossNamed,
  type ServerFailure,
} from '../../../../faults/server-failures/lock-losses.ts';
import type { DataFault } from '../../../../model/data.ts';
import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import { timeIn } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis } from '../../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../../model/topology.ts';
import { VICTIM } from '../../../../model/trial.ts';
import { type AppServer, isDataServer, serverAt } from '../../../../testbed/app-servers.ts';
import type { DataService } from '../../service/data-service.ts';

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

/** What a trial injects while its query is held back. */
export interface Injection {
  /** Undefined if holding the query is the whole fault. */
  readonly spec?: FaultSpec;
  /** Set if this server fails over. */
  readonly failing?: AppServer;
}

/**
 * There is one for each server that may lose a lock in this way.
 * @returns a string with the reason if the fault cannot be tried on these servers
 */
export const injectionsOf = (fault: DataFault, targets: FaultTargets): Injection[] | string => {
  if (fault === 'pause') return [{ spec: { kind: 'stop-contender', contender: VICTIM } }];
  if (fault === 'kill') return [{ spec: KILL_HOLDER }];
  if (fault === 'deploy') {
    const exitWithin = timeIn('--grace', targets.service.source.service?.grace) ?? DEFAULT_GRACE;
    return [{ spec: { kind: 'terminate-contender', contender: VICTIM, exitWithin } }];
  }
  const lockLoss = lockLossNamed(fault);
  return lockLoss ? lockLossesOf(lockLoss, targets) : [{}];
};

const NO_LOCK = 'the test found no lock that this could take away';
/** A row lasts through a failover, even if it is a lease, so no trial is missing then. */
export const ONLY_ROW_LOCKS = `${NO_LOCK}, since requests only wait for each other's rows`;
const WOULD_LOSE_DATA = 'the same server stores your data, and that would be lost in any case';

/** A row lock does not count, since its transaction and its writes end with it. */
const takesLockOn = (server: AppServer, { profile, service }: FaultTargets): boolean =>
  profile.requests.some(
    ({ node, role, takesLock }) =>
      serverAt(node, service.servers) === server &&
      (takesLock !== undefined || (role === 'lock' && !profile.sqlServers?.includes(node))),
  );

/** Undefined if the fault may hit this server, although it has the data or is that of `--data`. */
const whySpared = (server: AppServer, { needs }: LockLoss, targets: FaultTargets) => {
  const words =
    server.product === 'redis' ? 'the Redis of --data' : 'the server that stores your data';
  if (!server.failingTopology) return `the test injects no faults into ${words}`;
  if (needs !== 'replicas') return `the test only fails over ${words}`;
  // Nearly every request makes another wait for a row, and each such trial needs fresh servers.
  const hasOnlyRowLocks = server.product !== 'redis' && !takesLockOn(server, targets);
  return hasOnlyRowLocks ? ONLY_ROW_LOCKS : undefined;
};

const lockLossesOf = (lockLoss: LockLoss, targets: FaultTargets): Injection[] | string => {
  const { barriers, service } = targets;
  const serverOf = (node: string): AppServer => serverAt(node, service.servers);
  const mayBeSpared = (node: string): boolean => {
    const server = serverOf(node);
    const failsOver = lockLoss.needs === 'replicas' && server.failingTopology !== undefined;
    return server.getsOnlyFailovers || (failsOver && isDataServer(server));
  };
  const usual = barriers.find((node) => !mayBeSpared(node));
  const results = [
    usual && lockLossOn(usual, lockLoss, targets),
    ...[...new Set(barriers.filter(mayBeSpared))].map(
      (node) => whySpared(serverOf(node), lockLoss, targets) ?? lockLossOn(node, lockLoss, targets),
    ),
  ].flatMap((result) => result || []);
  const [first = `${NO_LOCK}, since no request had to wait for another`] = results;
  const injections = results.filter((result) => typeof result !== 'string');
  // The trials of one lock must not earn a check mark for another that was not tried.
  const lacksLock = usual !== undefined && takesLockOn(serverOf(usual), targets);
  return typeof first === 'string' && (lacksLock || injections.length === 0) ? first : injections;
};

/** @param barrier the node at which the rival was kept out */
const lockLossOn = (
  barrier: string,
  lockLoss: LockLoss,
  targets: FaultTargets,
): Injection | string => {
  const { servers } = targets.service;
  const server = serverAt(barrier, servers);
  const failsOver = lockLoss.needs === 'replicas';
  const failingTopology = failsOver ? server.failingTopology : undefined;
  if (failsOver && !failingTopology && server.origin === 'compose') {
    return whyNoReplicaInStack(server);
  }
  const topology = failingTopology ?? server.topology;
  const failure = lockLoss.on(topology, targets.profile.lease);
  if ('whyNot' in failure) return failure.whyNot;
  // The layout knows nothing of the user's own servers, but one that speaks SQL keeps its rows.
  const keepsRows = topology === 'other' && targets.profile.sqlServers?.includes(barrier);
  // Such a database must keep its rows, even if a request writes to a cache too.
  const isDatabase = isDataServer(server) && server.product !== 'redis' && failsOver;
  const harmsData =
    !keepsRows &&
    needsDataElsewhere(failure) &&
    (isDatabase || !hasDataElsewhere(barrier, targets));
  const inject = (harmsData ? failure.lossless : failure)?.fault.inject;
  if (!inject) return WOULD_LOSE_DATA;
  return failsOver
    ? { spec: onShardOf(inject, barrier, targets), failing: server }
    : onFewestServers(inject, barrier, targets);
};

/** If the options do not show which server stores the data, a call's writes do. */
const hasDataElsewhere = (barrier: string, { service, profile }: FaultTargets): boolean =>
  !serverAt(barrier, service.servers).storesData &&
  (service.servers.some(({ storesData }) => storesData) ||
    profile.requests.some(({ node, writes }) => writes && node !== barrier));

/** Servers such as etcd lose nothing, but the test cannot read or restore data that they store. */
const needsDataElsewhere = ({ fault, loss, canLoseWrites }: ServerFailure): boolean =>
  canLoseWrites || (fault.inject.kind === 'kill' && loss.of === 'nothing');

/**
 * Each shard of a Redis Cluster has a primary. If the rival was kept out on several, the lock's key
 * changes, and the run must find the shard from the keys of the delayed request.
 */
const onShardOf = (
  fault: FaultSpec,
  barrier: string,
  { service: { servers }, barriers }: FaultTargets,
): FaultSpec => {
  const server = serverAt(barrier, servers);
  const isOnlyShard = barriers.every(
    (node) => node === barrier || serverAt(node, servers) !== server,
  );
  return server.topology === 'cluster' && isOnlyShard
    ? { ...fault, nodes: `primary of ${barrier}` }
    : fault;
};

/** A fault that needs no replica hits all of our servers, or the one of the user's with the lock. */
const onFewestServers = (
  fault: FaultSpec,
  barrier: string,
  { fewestServers }: FaultTargets,
): Injection | string =>
  fault.kind === 'kill' && hasAbility(fewestServers, 'succession')
    ? 'on these servers, a restart of the primary is a failover'
    : { spec: { ...fault, nodes: fewestServers === 'other' ? barrier : 'all' } };
