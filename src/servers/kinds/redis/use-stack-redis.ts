/**
 * Lets the Redis of a stack take the place of ours. The test of an application's lock then reads
 * that server as it would with `--on single` or `--on managed`, and can name the query behind a
 * bug. An SQL database beside it becomes the server of the data, as with `--data`.
 */

import { DATA_NODE } from '../../../model/data.ts';
import { DATA_PORT } from '../../data-server.ts';
import type { ClusterPlan, NamespacePlan, NodePlan } from '../../runtime/plan.ts';
import { redisLoginOf } from '../../runtime/stack/access.ts';
import { addressInStack } from '../../runtime/stack/isolate.ts';
import type { Stack, StackServer } from '../../runtime/stack/stack.ts';
import { useStackPair } from './managed/use-stack-pair.ts';

/**
 * The stack's only Redis, which may have the application's lock. Undefined unless the stack has an
 * application, one Redis, at most one SQL database, and no other server, since that is all that
 * `--on single --data` can stand for.
 */
export const soleRedisOf = ({ application, servers }: Stack): StackServer | undefined => {
  const [redis, ...otherRedis] = servers.filter(({ product }) => product === 'redis');
  const hasAtMostTwoKnownServers =
    servers.length <= 2 && servers.every(({ product }) => product !== undefined);
  return application.length > 0 && hasAtMostTwoKnownServers && otherRedis.length === 0
    ? redis
    : undefined;
};

const withForwardTo = (
  { namespaces }: ClusterPlan,
  { name, namespace, port }: NodePlan,
  upstream: string,
): NamespacePlan[] =>
  namespaces.map((planned) =>
    planned.name === namespace
      ? {
          ...planned,
          ports: [...new Set([...planned.ports, port])],
          // A stack's servers publish no port, so even the admin link must go through Toxiproxy. It
          // uses a "forward", on which no fault acts.
          forwards: [...(planned.forwards ?? []), { name: `admin>${name}`, port, upstream }],
        }
      : planned,
  );

/** The stack's Redis takes over the name and the links of our standalone one. */
const useLoneRedis = (plan: ClusterPlan, stack: Stack, redis: StackServer): ClusterPlan => {
  const place = plan.nodes.find(({ role }) => role === 'independent') as NodePlan;
  const access = redisLoginOf(stack, redis);
  const node: NodePlan = { ...place, stack, stackService: redis.name, access };
  const upstream = addressInStack(stack, redis);
  return {
    ...plan,
    nodes: plan.nodes.map((planned) => (planned === place ? node : planned)),
    namespaces: withForwardTo(plan, node, upstream).map((namespace) => ({
      ...namespace,
      links: namespace.links.map((link) =>
        link.to === node.name ? { ...link, upstream, access } : link,
      ),
    })),
  };
};

const withDatabaseOfStack = (plan: ClusterPlan, stack: Stack, redis: StackServer): ClusterPlan => {
  const database = stack.servers.find((server) => server !== redis);
  if (!database) return plan;
  const { access: _, ...place } = plan.nodes.find((node) => node.stack) as NodePlan;
  const dataNode: NodePlan = {
    ...place,
    name: DATA_NODE,
    role: 'other',
    port: DATA_PORT,
    stackService: database.name,
  };
  const namespaces = withForwardTo(plan, dataNode, addressInStack(stack, database));
  return { ...plan, dataNode, namespaces };
};

/** @param plan has one standalone Redis, or a primary and its replica */
export const useStackRedis = (plan: ClusterPlan, stack: Stack, redis: StackServer): ClusterPlan => {
  if (!plan.nodes.some(({ role }) => role === 'primary')) {
    return withDatabaseOfStack(useLoneRedis(plan, stack, redis), stack, redis);
  }
  const withReplica = { ...stack, replicated: redis };
  return withDatabaseOfStack(useStackPair(plan, withReplica, 'ours'), withReplica, redis);
};
