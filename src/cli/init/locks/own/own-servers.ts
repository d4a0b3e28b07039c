/** Chooses the servers for a project's own lock, and the variables that lead its code to them. */
import type { TopologyKind } from '../../../../model/topology.ts';
import { serverValuesOf } from '../../propose-variables.ts';
import type { ProjectVariable } from '../../variables/project-variables.ts';
import { redisAddressesIn } from '../../variables/redis-variables.ts';
import { sentinelAddressesIn } from '../../variables/sentinel-variables.ts';
import type { Source } from '../find-libraries.ts';

const SENTINEL = /\bsentinels\s*[:,]|\bcreateSentinel\(|\.master_for\(/;
const CLUSTER = /\bnew (\w+\.)?Cluster\(|\bcreateCluster\(|\bRedisCluster(\.from_url)?\(/;
const CLUSTER_NODES = /(REDIS|VALKEY)\w*_(CLUSTER\w*_(HOSTS?|URLS?)|NODES)$|^REDIS_CLUSTER_NODES/;
const REDLOCK_ON_ONE = /Redlock\(\s*\[[^,\]]*\]|\bmasters=\{[^,}]*\}/;
const NODES = [1, 2, 3, 4, 5].map((number) => `{redis-${number}}`);

interface Project {
  /** The file with the lock's function. */
  readonly source: Source;
  /** All files of its language, since the connection is often made in another. */
  readonly sources: readonly Source[];
  readonly variables: readonly ProjectVariable[];
}

const isList = ({ name, value }: ProjectVariable): boolean =>
  value.includes(',') || /(NODES|URLS|HOSTS|SERVERS|ADDRESSES)$/.test(name);

/**
 * Code for Sentinel or Cluster does not show that a project uses them. Many projects have such code,
 * and connect to a single address by default.
 */
const kindOfRedis = (
  usual: TopologyKind,
  { source, sources, variables }: Project,
): TopologyKind => {
  const addresses = redisAddressesIn(variables).filter(({ value }) => value !== '');
  const isOnlyWay = (sign: RegExp): boolean =>
    addresses.every(isList) && sources.some(({ text }) => sign.test(text));
  if (sentinelAddressesIn(variables).length > 0 || isOnlyWay(SENTINEL)) return 'sentinel';
  if (isOnlyWay(CLUSTER)) return 'cluster';
  return usual === 'independent' && REDLOCK_ON_ONE.test(source.text) ? 'managed' : usual;
};

const listValues = (variables: readonly ProjectVariable[], nodes: readonly string[]) =>
  Object.fromEntries(
    variables.map(({ name, value }) => {
      const scheme =
        /^rediss?:/.test(value) || (value === '' && /URL/.test(name)) ? 'redis://' : '';
      return [name, nodes.map((node) => scheme + node).join()];
    }),
  );

/** @param usual the servers that its library is meant for, or that its queries show */
export const ownServersOf = (usual: TopologyKind, project: Project) => {
  const { variables } = project;
  const hasRedis = usual === 'managed' || usual === 'independent';
  const on = hasRedis ? kindOfRedis(usual, project) : usual;
  const { env, todo } = serverValuesOf(variables, {
    sql: on === 'postgresql' ? on : undefined,
    hasRedis,
    hasSentinel: on === 'sentinel',
    hasMongo: false,
  });
  const lists = {
    independent: listValues(redisAddressesIn(variables).filter(isList), NODES),
    // A client finds the other nodes of a cluster by itself.
    cluster: listValues(
      variables.filter(({ name }) => CLUSTER_NODES.test(name)),
      ['{server}'],
    ),
  };
  const ofLists = on === 'independent' || on === 'cluster' ? lists[on] : {};
  return { on, env: { ...env, ...ofLists }, todo };
};
