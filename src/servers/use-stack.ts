/**
 * Rewrites a cluster plan for the servers of the user's compose file. Each takes the place of one of
 * our standalone Redis servers, or with its replica those of our pair of that product. The links,
 * the faults and the provider then work as they do for our own servers.
 */

import { DATA_NODE, DATA_PORT } from '../model/data.ts';
import {
  ARRANGEMENTS,
  hasAbility,
  PAIR_OF_PRODUCT,
  productOfOn,
  type TopologyKind,
} from '../model/topology.ts';
import type { StartContext } from './kind.ts';
import { withOnlyNeededPorts } from './runtime/compose/plan-cluster.ts';
import type { ClusterPlan, NamespacePlan, NodePlan } from './runtime/plan.ts';
import { adminLoginOf } from './runtime/stack/access.ts';
import { addressInStack } from './runtime/stack/isolate.ts';
import { readyForReplicas, replicaNameOf } from './runtime/stack/replica.ts';
import { portOf, redisServersIn, type Stack, type StackServer } from './runtime/stack/stack.ts';
import { inStack } from './stack-addresses.ts';

/**
 * The forward in Toxiproxy to which the host names of a server with a replica lead. It serves the
 * containers that do not pass the test's proxy, such as a scheduler or a one-off command.
 */
const hostNameForwardOf = ({ name }: StackServer): string => `host-name>${name}`;

/**
 * The stack's only Redis, which may have the application's lock. Undefined unless the stack has an
 * application, one Redis, at most one SQL database, and no other server, since that is all that
 * `--on single --data` can stand for.
 */
export const soleRedisOf = (stack: Stack): StackServer | undefined => {
  const { application, servers } = stack;
  const [redis, ...otherRedis] = redisServersIn(stack);
  const hasAtMostTwoKnownServers =
    servers.length <= 2 && servers.every(({ product }) => product !== undefined);
  return application.length > 0 && hasAtMostTwoKnownServers && otherRedis.length === 0
    ? redis
    : undefined;
};

/** The `host:port` of a node within Docker. Undefined unless it comes from a stack. */
const upstreamOf = (node: NodePlan): string | undefined => {
  const [found] = inStack([node]);
  return found && addressInStack(found.stack, found.server, node.stackService);
};

/** Leads the host names of a stack's server to this one of its nodes. Our own servers have none. */
export const leadHostNamesTo = async (name: string, context: StartContext): Promise<void> => {
  const node = context.plan.nodes.find((candidate) => candidate.name === name) as NodePlan;
  for (const { server } of inStack([node])) {
    await context.redirectForward(hostNameForwardOf(server), upstreamOf(node) as string);
  }
};

/** The roles of its primary and its replica. */
const pairRolesOf = ({ product }: StackServer) => {
  const topology = product && PAIR_OF_PRODUCT[product];
  return topology ? ARRANGEMENTS[topology].roles : [];
};

/** Our library for clock and disk faults is not loaded into such a node. */
const serviceAt = (place: NodePlan, stack: Stack, service: string): NodePlan => ({
  ...place,
  name: service,
  processControls: false,
  stack,
  stackService: service,
});

/** A stack's servers publish no port, so even the admin links must go through Toxiproxy. */
const forwardsTo = (node: NodePlan): NonNullable<NamespacePlan['forwards']> =>
  inStack([node]).flatMap(({ stack, server }) => {
    const upstream = upstreamOf(node) as string;
    const ofHostName = {
      name: hostNameForwardOf(server),
      port: portOf(stack, server),
      upstream,
      startsClosed: server.product !== 'redis',
    };
    const admin = { name: `admin>${node.name}`, port: node.port, upstream };
    return node.role === pairRolesOf(server)[0] ? [admin, ofHostName] : [admin];
  });

/** @param successors the nodes of the new plan, by the name of the place that each has taken */
const reconnected = (
  namespace: NamespacePlan,
  successors: ReadonlyMap<string, NodePlan | undefined>,
): NamespacePlan => {
  const links = namespace.links.flatMap((link) => {
    const node = successors.get(link.to);
    if (!node?.stack) return node ? link : [];
    // Only the clients of a standalone Redis of ours expect to need no login.
    const login = node.role === 'independent' && node.access && { access: node.access };
    const upstream = upstreamOf(node) as string;
    return { ...link, name: `${link.from}>${node.name}`, to: node.name, upstream, ...login };
  });
  const nodes = [...successors.values()].flatMap((node) =>
    node?.namespace === namespace.name ? node : [],
  );
  const ports = [...namespace.ports, DATA_PORT];
  const forwards = nodes.flatMap(forwardsTo);
  return withOnlyNeededPorts({ ...namespace, links, ports, forwards }, nodes);
};

/** A plan has at most one pair of each product. A pair without a name is the default server. */
const hasPairIn = (plan: ClusterPlan, server: StackServer, soleRedis?: StackServer): boolean => {
  const [, replicaRole] = pairRolesOf(server);
  if (!plan.nodes.some(({ role }) => role === replicaRole)) return false;
  const named = plan.namedServers?.find(({ topology }) => productOfOn(topology) === server.product);
  return !named || named.name === (soleRedis ? DATA_NODE : server.name);
};

/**
 * @param topology if it is one of Redis, the stack's only Redis is tested as ours would be, and
 *   keeps the names that scenarios use, such as `redis-6`. Its database stands for `--data` then.
 */
export const useStack = (
  plan: ClusterPlan,
  usersStack: Stack,
  topology: TopologyKind = 'other',
): ClusterPlan => {
  const soleRedis = hasAbility(topology, 'redis') ? soleRedisOf(usersStack) : undefined;
  const replicated = usersStack.servers.filter((server) => hasPairIn(plan, server, soleRedis));
  const stack = readyForReplicas({ ...usersStack, ...(replicated.length > 0 && { replicated }) });
  const others = stack.servers.filter((one) => one !== soleRedis && !replicated.includes(one));
  const standalone = plan.nodes.filter(({ role }) => role === 'independent');
  const ledger = plan.nodes.find(({ role }) => role === 'ledger') as NodePlan;
  // Idle containers take the image of the place, and that of the ledger is needed in any case.
  const withLogin = (place: NodePlan, server: StackServer, service = server.name): NodePlan => ({
    ...serviceAt(place, stack, service),
    service: { ...place.service, image: ledger.service.image },
    access: adminLoginOf(stack, server),
    ...(soleRedis && { name: place.name }),
  });

  const successorOf = (place: NodePlan): NodePlan | undefined => {
    const paired = replicated.find((server) => pairRolesOf(server).includes(place.role));
    if (paired) {
      const isReplica = place.role === pairRolesOf(paired)[1];
      return withLogin(place, paired, isReplica ? replicaNameOf(stack, paired.name) : paired.name);
    }
    if (place.role !== 'independent') return place;
    if (soleRedis) return withLogin(place, soleRedis);
    const server = others[standalone.indexOf(place)];
    return server && { ...serviceAt(place, stack, server.name), role: 'other' };
  };
  const successors = new Map(plan.nodes.map((place) => [place.name, successorOf(place)]));
  const nodes = [...successors.values()].filter((node) => node !== undefined);
  const [database] = soleRedis ? others : [];
  const dataNode: NodePlan | undefined = database && {
    ...serviceAt(ledger, stack, database.name),
    name: DATA_NODE,
    role: 'other',
    port: DATA_PORT,
  };
  if (dataNode) successors.set(DATA_NODE, dataNode);
  const namespaces = plan.namespaces.map((namespace) => reconnected(namespace, successors));
  return { ...plan, nodes, namespaces, ...(dataNode && { dataNode }) };
};
