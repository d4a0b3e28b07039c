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
 * The Redis on which the lock of the stack's application may be. Undefined unless the stack has an
 * application, one Redis, at most one SQL database, and no other server, since that is all that
 * `--on single --data` can stand for.
 */
export const soleRedisOf = ({ application, servers }: Stack): StackServer | undefined => {
  const [redis, ...otherRedis] = servers.filter(({ product }) => product === 'redis');
  const fits = servers.length <= 2 && servers.every(({ product }) => product !== undefined);
  return application.length > 0 && fits && otherRedis.length === 0 ? redis : undefined;
};

/** @param plan has one standalone Redis, whose name and links the stack's Redis takes over */
export const useStackRedis = (plan: ClusterPlan, stack: Stack, redis: StackServer): ClusterPlan => {
  const place = plan.nodes.find(({ role }) => role === 'independent') as NodePlan;
  const { password } = accessOf(stack, redis);
  const access = password === undefined ? {} : { password };
  const node: NodePlan = { ...place, stack, stackService: redis.name, access };
  const database = stack.servers.find((server) => server !== redis);
  const dataNode: NodePlan | undefined = database && {
    ...place,
    name: DATA_NODE,
    role: 'other',
    port: DATA_PORT,
    stack,
    stackService: database.name,
  };
  // A stack's servers publish no port, so the test reaches each through Toxiproxy, without faults.
  const forwardTo = (server: StackServer, { name, port }: NodePlan) => ({
    name: `admin>${name}`,
    port,
    upstream: addressInStack(stack, server),
  });
  const forwards = [
    forwardTo(redis, node),
    ...(database && dataNode ? [forwardTo(database, dataNode)] : []),
  ];
  return {
    ...plan,
    nodes: plan.nodes.map((other) => (other === place ? node : other)),
    ...(dataNode && { dataNode }),
    namespaces: plan.namespaces.map((namespace) => ({
      ...namespace,
      ...(namespace.name === place.namespace && {
        ports: [...namespace.ports, ...(dataNode ? [DATA_PORT] : [])],
        forwards,
      }),
      links: namespace.links.map((link) =>
        link.to === place.name ? { ...link, upstream: addressInStack(stack, redis), access } : link,
      ),
    })),
  };
};
