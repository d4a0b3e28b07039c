/** Lists the kinds of failover for a program's servers, and says how each is played, or why not. */

import { DATA_NODE, replicatedTopologyOf } from '../../model/data.ts';
import { FAILOVER_IDS, type FailoverCase } from '../../model/failovers.ts';
import { type StackRedis, whyNoReplicaIn } from '../../model/stack-redis.ts';
import { hasAbility, type TopologyKind } from '../../model/topology.ts';
import { CLUSTER_FAILOVERS } from './cluster.ts';
import { CONSUL_FAILOVERS, consensusFailoversOf } from './consensus.ts';
import { type Failover, type Failovers, type NotPlayed, PATIENT_SERVERS } from './failover.ts';
import { interruptionsOf } from './interruptions.ts';
import { MANAGED_FAILOVERS } from './managed.ts';
import { POSTGRESQL_FAILOVERS } from './postgresql.ts';
import { SENTINEL_FAILOVERS } from './sentinel.ts';

export const FAILOVERS_BY_TOPOLOGY: Readonly<Partial<Record<TopologyKind, Failovers>>> = {
  managed: MANAGED_FAILOVERS,
  sentinel: SENTINEL_FAILOVERS,
  cluster: CLUSTER_FAILOVERS,
  postgresql: POSTGRESQL_FAILOVERS,
  etcd: consensusFailoversOf('etcd'),
  zookeeper: consensusFailoversOf('zookeeper'),
  consul: CONSUL_FAILOVERS,
};

export interface ProgramServers {
  readonly on: TopologyKind;
  /** The user's own servers, if `on` is `other`. */
  readonly names: readonly string[];
  readonly hasDataServer: boolean;
  /** Set if the servers come from the user's compose file. */
  readonly stack?: StackRedis | undefined;
}

export type ListedFailover = FailoverCase & (Failover | NotPlayed);

const whyNoReplica = ({ on, stack }: ProgramServers): string => {
  if (stack) return whyNoReplicaIn(stack);
  const noReplica = 'there is no replica that could take over';
  if (on.startsWith('postgresql')) return `${noReplica}; try --on postgresql`;
  return hasAbility(on, 'redis')
    ? `${noReplica}; try --on managed, --on sentinel or --on cluster`
    : 'the test plays these failovers only with --on managed, sentinel, cluster or postgresql';
};

/** The kinds that the user may miss on servers that cannot fail over. */
const unplayedOn = (servers: ProgramServers): Failovers => {
  const { on } = servers;
  if (!hasAbility(on, 'sessions')) {
    const notPlayed = { whyNot: whyNoReplica(servers) };
    return { killed: notPlayed, demoted: notPlayed, frozen: notPlayed };
  }
  const notPlayed = { whyNot: `there is only one server; try --on ${on.replace('-single', '')}` };
  return { 'leader-killed': notPlayed, 'member-killed': notPlayed, 'quorum-lost': notPlayed };
};

const listed = (failovers: Failovers, server?: string): ListedFailover[] =>
  FAILOVER_IDS.flatMap((failover) => {
    const how = failovers[failover];
    return how ? { failover, ...(server !== undefined && { server }), ...how } : [];
  });

/** Each server gets its own runs, since a crash on losing one would cure a hang on another. */
const interruptionsOfEach = (servers: readonly string[]): ListedFailover[] =>
  servers.flatMap((server) => listed(interruptionsOf({ server }), server));

/** The kinds in which one of several servers fails over, while the others keep working. */
const failoversOfOne = (server: string, failingTopology: TopologyKind) =>
  listed(FAILOVERS_BY_TOPOLOGY[failingTopology] ?? {}, server).flatMap((failover) =>
    'steps' in failover ? { ...failover, failingTopology } : [],
  );

/** The server of `--data` fails over as it would with `--on`. */
export const failoversOfData = (on: TopologyKind, data: string | undefined): ListedFailover[] => {
  const failingTopology = replicatedTopologyOf(data);
  if (!failingTopology) return [];
  const electsByItself = on === 'sentinel' || on === 'cluster';
  return failoversOfOne(DATA_NODE, failingTopology).map((failover) => ({
    ...failover,
    ...(electsByItself && { servers: { ...PATIENT_SERVERS, ...failover.servers } }),
  }));
};

/** Each Redis of a compose file fails over as a managed one. Its other servers are interrupted. */
const failoversInStack = (names: readonly string[], redis: readonly string[]): ListedFailover[] => [
  ...redis.flatMap((server) => failoversOfOne(server, 'managed')),
  ...interruptionsOfEach(names.filter((name) => !redis.includes(name))),
];

export const failoversOf = (servers: ProgramServers): ListedFailover[] => {
  const { on, names, hasDataServer, stack } = servers;
  const ofData = interruptionsOfEach(hasDataServer ? [DATA_NODE] : []);
  if (on === 'other' && stack?.failsOver) {
    return [...failoversInStack(names, stack.servers), ...ofData];
  }
  const hasSessions = hasAbility(on, 'sessions');
  const interruptions =
    names.length > 1 ? interruptionsOfEach(names) : listed(interruptionsOf({ hasSessions }));
  const failovers = FAILOVERS_BY_TOPOLOGY[on];
  if (!failovers) return [...listed(unplayedOn(servers)), ...interruptions, ...ofData];
  // A session outlasts the loss of any server, so only an interruption is sure to end it. The
  // interruptions come first, so that each stays in the part of `--shard` that it was released in.
  return hasSessions
    ? [...interruptions, ...ofData, ...listed(failovers)]
    : [...listed(failovers), ...ofData];
};
