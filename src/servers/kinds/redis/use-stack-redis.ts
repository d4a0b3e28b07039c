/**
 * Lets the Redis of a stack take the place of our single Redis. The test of an application's lock
 * then reads that server as it would with `--on single`, and can name the query behind a bug. An
 * SQL database beside it becomes the server of the data, as with `--data`.
 */

import { DATA_NODE } from '../../../model/data.ts';
import { DATA_PORT } from '../../data-server.ts';
import type { ClusterPlan, NodePlan } from '../../runtime/plan.ts';
import { accessOf } from '../../runtime/stack/access.ts';
import { addressInStack } from '../../runtime/stack/isolate.ts';
import type { Stack, StackServer } from '../../runtime/stack/stack.ts';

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

/** @param plan has one standalone Redis, whose name and links the stack's Redis takes over */
export const useStackRedis = (plan: ClusterPlan, stack: Stack, redis: StackServer): ClusterPlan => {
  const plannedRedis = plan.nodes.find(({ role }) => role === 'independent') as NodePlan;
  const { password } = accessOf(stack, redis);
  const access = password === undefined ? {} : { password };
  const redisNode: NodePlan = { ...plannedRedis, stack, stackService: redis.name, access };
  const database = stack.servers.find((server) => server !== redis);
  const dataNode: NodePlan | undefined = database && {
    ...plannedRedis,
    name: DATA_NODE,
    role: 'other',
    port: DATA_PORT,
    stack,
    stackService: database.name,
  };
  // A stack's servers publish no port, so even the admin link must go through Toxiproxy. It uses a
  // "forward", on which no fault acts.
  const forwardTo = (server: StackServer, { name, port }: NodePlan) => ({
    name: `admin>${name}`,
    port,
    upstream: addressInStack(stack, server),
  });
  const forwards = [
    forwardTo(redis, redisNode),
    ...(database && dataNode ? [forwardTo(database, dataNode)] : []),
  ];
  return {
    ...plan,
    nodes: plan.nodes.map((plannedNode) =>
      plannedNode === plannedRedis ? redisNode : plannedNode,
    ),
    ...(dataNode && { dataNode }),
    namespaces: plan.namespaces.map((namespace) => ({
      ...namespace,
      ...(namespace.name === plannedRedis.namespace && {
        ports: [...namespace.ports, ...(dataNode ? [DATA_PORT] : [])],
        forwards,
      }),
      links: namespace.links.map((link) =>
        link.to === plannedRedis.name
          ? { ...link, upstream: addressInStack(stack, redis), access }
          : link,
      ),
    })),
  };
};
