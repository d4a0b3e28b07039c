/** Lists the kinds of failover for a program's servers, and says how each is played, or why not. */

import { FAILOVER_IDS, type FailoverCase } from '../../model/failovers.ts';
import type { Millis } from '../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../model/topology.ts';
import { type AppServer, mentionOf } from '../../testbed/app-servers.ts';
import { CLUSTER_FAILOVERS } from './cluster.ts';
import { CONSUL_FAILOVERS, consensusFailoversOf } from './consensus.ts';
import { type Failover, type Failovers, type NotPlayed, PATIENT_SERVERS } from './failover.ts';
import { interruptionsOf, longOutageOf, USUAL_OUTAGE } from './interruptions.ts';
import { MANAGED_FAILOVERS } from './managed.ts';
import { MYSQL_FAILOVERS } from './mysql.ts';
import { POSTGRESQL_FAILOVERS } from './postgresql.ts';
import { SENTINEL_FAILOVERS } from './sentinel.ts';

export const FAILOVERS_BY_TOPOLOGY: Readonly<Partial<Record<TopologyKind, Failovers>>> = {
  managed: MANAGED_FAILOVERS,
  sentinel: SENTINEL_FAILOVERS,
  cluster: CLUSTER_FAILOVERS,
  postgresql: POSTGRESQL_FAILOVERS,
  'mysql-pair': MYSQL_FAILOVERS,
  etcd: consensusFailoversOf('etcd'),
  zookeeper: consensusFailoversOf('zookeeper'),
  consul: CONSUL_FAILOVERS,
};

export type ListedFailover = FailoverCase &
  (Failover | NotPlayed) & {
    /** It only imitates what the real failovers of its server show. */
    readonly isImitation?: true;
  };

/** Their own timers decide when these servers replace a primary, and are set when they start. */
export const electsByItself = (topology: TopologyKind): boolean =>
  topology === 'sentinel' || topology === 'cluster';

/** Why a server of the user's compose file gets no failover. */
export const whyNoReplicaInStack = ({ whyNoReplica }: AppServer): string =>
  whyNoReplica ??
  'of the servers of a compose file, the test fails over only Redis, PostgreSQL and MySQL';

const whyNoReplica = (server: AppServer): string => {
  const { origin, topology } = server;
  if (origin === 'compose') return whyNoReplicaInStack(server);
  const noReplica = 'there is no replica that could take over';
  if (topology.startsWith('postgresql')) return `${noReplica}; try --on postgresql`;
  return hasAbility(topology, 'redis')
    ? `${noReplica}; try --on managed, --on sentinel or --on cluster`
    : 'the test runs these failovers only with --on managed, sentinel, cluster, postgresql or mysql';
};

/** The kinds that the user may miss on a server that cannot fail over. */
const unplayedOn = (server: AppServer): Failovers => {
  const { topology } = server;
  if (!hasAbility(topology, 'sessions')) {
    const notPlayed = {
      whyNot: whyNoReplica(server),
      reason: server.whyNoReplica === undefined ? 'unsupported' : 'failed',
    } as const;
    return { killed: notPlayed, demoted: notPlayed, frozen: notPlayed };
  }
  const whyNot = `there is only one server; try --on ${topology.replace('-single', '')}`;
  return { 'leader-killed': { whyNot }, 'member-killed': { whyNot }, 'quorum-lost': { whyNot } };
};

const listed = (failovers: Failovers, server?: Omit<FailoverCase, 'failover'>): ListedFailover[] =>
  FAILOVER_IDS.flatMap((failover) => {
    const how = failovers[failover];
    return how ? { failover, ...server, ...how } : [];
  });

/** A server whose replica has failed gets its own entries. One entry stands for all other servers. */
const unplayedAmong = (servers: readonly AppServer[]): ListedFailover[] => {
  const obstructed = servers.filter(({ whyNoReplica }) => whyNoReplica !== undefined);
  const others = servers.filter((one) => !one.getsOnlyFailovers && !obstructed.includes(one));
  const example =
    others.find(({ product }) => product === 'redis') ?? others.find((one) => !one.failingTopology);
  return [
    ...(example && !example.failingTopology ? listed(unplayedOn(example)) : []),
    ...obstructed.flatMap((one) =>
      listed(unplayedOn(one), one.isDefault ? {} : { server: one.name }),
    ),
  ];
};

/** An interruption names its server as the other kinds do, so that they share a column of the answer. */
const targetOf = (server: AppServer): Pick<FailoverCase, 'server'> =>
  server.isDefault && !mentionOf(server)?.server ? {} : { server: server.name };

/**
 * Each server gets its own runs, since a crash on losing one would cure a hang on another. A session
 * outlasts the loss of any member, so only an interruption is sure to end it.
 */
const interruptionsOfServer = (server: AppServer): ListedFailover[] => {
  const { topology, failingTopology } = server;
  const hasSessions = hasAbility(topology, 'sessions');
  const target = targetOf(server);
  const kinds = listed(interruptionsOf({ ...target, hasSessions }), target);
  return failingTopology && !hasSessions
    ? kinds.map((kind) => ({ ...kind, isImitation: true }))
    : kinds;
};

const failoversOfServer = (server: AppServer): ListedFailover[] => {
  const failovers = server.failingTopology && FAILOVERS_BY_TOPOLOGY[server.failingTopology];
  const mention = mentionOf(server);
  return listed(failovers ?? {}, mention).filter((failover) => !mention || 'steps' in failover);
};

const longOutageOfServer = (server: AppServer, length: Millis): ListedFailover => {
  const target = targetOf(server);
  const hasSessions = hasAbility(server.topology, 'sessions');
  return {
    failover: 'long-outage',
    ...target,
    ...longOutageOf({ ...target, hasSessions }, length),
  };
};

/** Sentinel and Redis Cluster must not replace their primary in a run that is about something else. */
const withPatientServers = (failover: ListedFailover): ListedFailover =>
  'steps' in failover
    ? { ...failover, servers: { ...PATIENT_SERVERS, ...failover.servers } }
    : failover;

export const failoversOf = (
  servers: readonly AppServer[],
  outage = USUAL_OUTAGE,
): ListedFailover[] => {
  const [first, ...others] = servers;
  if (!first) return [];
  const withoutElection = [
    ...others.flatMap(failoversOfServer),
    ...servers.flatMap(interruptionsOfServer),
    ...servers.map((server) => longOutageOfServer(server, outage)),
  ];
  return [
    ...unplayedAmong(servers),
    ...failoversOfServer(first),
    ...(electsByItself(first.topology) ? withoutElection.map(withPatientServers) : withoutElection),
  ];
};
