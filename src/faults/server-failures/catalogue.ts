/** Lists the kinds of failover for a program's servers, and says how each is played, or why not. */

import { DATA_NODE } from '../../model/data.ts';
import { FAILOVER_IDS, type FailoverCase } from '../../model/failovers.ts';
import { hasAbility, type TopologyKind } from '../../model/topology.ts';
import { CLUSTER_FAILOVERS } from './cluster.ts';
import type { Failover, Failovers, NotPlayed } from './failover.ts';
import { interruptionsOf } from './interruptions.ts';
import { MANAGED_FAILOVERS } from './managed.ts';
import { POSTGRESQL_FAILOVERS } from './postgresql.ts';
import { SENTINEL_FAILOVERS } from './sentinel.ts';

export const FAILOVERS_BY_TOPOLOGY: Readonly<Partial<Record<TopologyKind, Failovers>>> = {
  managed: MANAGED_FAILOVERS,
  sentinel: SENTINEL_FAILOVERS,
  cluster: CLUSTER_FAILOVERS,
  postgresql: POSTGRESQL_FAILOVERS,
};

export interface ProgramServers {
  readonly on: TopologyKind;
  /** The user's own servers, if `on` is `other`. */
  readonly names: readonly string[];
  readonly hasDataServer: boolean;
}

export type ListedFailover = FailoverCase & (Failover | NotPlayed);

const whyNoFailover = (on: TopologyKind): string => {
  const noReplica = 'there is no replica that could take over';
  if (on.startsWith('postgresql')) return `${noReplica}; try --on postgresql`;
  return hasAbility(on, 'redis')
    ? `${noReplica}; try --on managed, --on sentinel or --on cluster`
    : 'the test plays these failovers only with --on managed, sentinel, cluster or postgresql';
};

const listed = (failovers: Failovers, server?: string): ListedFailover[] =>
  FAILOVER_IDS.flatMap((failover) => {
    const how = failovers[failover];
    return how ? { failover, ...(server !== undefined && { server }), ...how } : [];
  });

/** Each server gets its own runs, since a crash on losing one would cure a hang on another. */
const interruptionsOfEach = (servers: readonly string[]): ListedFailover[] =>
  servers.flatMap((server) => listed(interruptionsOf(server), server));

export const failoversOf = ({ on, names, hasDataServer }: ProgramServers): ListedFailover[] => {
  const ofData = interruptionsOfEach(hasDataServer ? [DATA_NODE] : []);
  const withReplica = FAILOVERS_BY_TOPOLOGY[on];
  if (withReplica) return [...listed(withReplica), ...ofData];
  const notPlayed = { whyNot: whyNoFailover(on) };
  return [
    ...listed({ killed: notPlayed, demoted: notPlayed, frozen: notPlayed }),
    ...(names.length > 1 ? interruptionsOfEach(names) : listed(interruptionsOf())),
    ...ofData,
  ];
};
