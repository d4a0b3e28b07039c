/**
 * Adds servers for the application's data to a cluster plan. With `--data postgresql`, for example,
 * a PostgreSQL starts beside the servers of the lock. That server has no links and stores no locks,
 * so only faults in the proxy reach it. A run in which it fails over has planned a whole topology
 * for it instead. The file also plans the standalone databases of `--on`.
 */

import { DATA_NODE, DATA_PORT, type StandaloneDatabase } from '../model/data.ts';
import { PRODUCTS, type Product } from '../model/topology.ts';
import { commandNode } from './kinds/other/server-command.ts';
import { SIGNS } from './product-signs.ts';
import { STORE_PRODUCTS } from './products.ts';
import { replaceServers } from './replace-servers.ts';
import { type ComposeService, readComposeFile } from './runtime/compose/file.ts';
import { servicePlan } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';
import type { ClusterPlan, NodePlan } from './runtime/plan.ts';

/** Plans a database from our docker-compose.yml under another name, network namespace and port. */
const planDatabase = (
  database: Product,
  place: Pick<NodePlan, 'name' | 'namespace' | 'port'>,
): NodePlan => {
  const { service: serviceName, role, portArguments } = STORE_PRODUCTS[database];
  const service = readComposeFile(composePath()).services[serviceName] as ComposeService;
  const command = [
    ...service.command,
    ...(portArguments?.(place.port) ?? [`--port=${place.port}`]),
  ];
  return {
    ...place,
    role,
    processControls: false, // no fault steps its clock or slows its disk
    program: SIGNS[database].programs[0],
    database,
    service: servicePlan(place.name, service, command),
  };
};

/** The primary keeps the name by which placeholders and earlier runs know the lone server. */
const withNamedPrimary = (plan: ClusterPlan): ClusterPlan => {
  const name = 'mysql';
  const { places, nodes, namespaces } = replaceServers(plan, [name], undefined, 'mysql-primary');
  const { service, ...place } = places[0] as NodePlan;
  const primary: NodePlan = { ...place, name, database: name, service: { ...service, name } };
  return { ...plan, namespaces, nodes: [primary, ...nodes] };
};

/**
 * Applies an option such as `--on mysql`: the database replaces the plan's standalone Redis servers,
 * as a server from `--server` would. A run in which it fails over has planned its pair instead.
 */
export const useDatabase = (plan: ClusterPlan, database: StandaloneDatabase): ClusterPlan => {
  if (!plan.nodes.some(({ role }) => role === 'independent')) return withNamedPrimary(plan);
  // `places` are the plans of the removed Redis servers. The database takes the first one's address.
  const { places, nodes, namespaces } = replaceServers(plan, [database]);
  const node = planDatabase(database, { ...(places[0] as NodePlan), name: database });
  return { ...plan, namespaces, nodes: [...nodes, node] };
};

/**
 * Adds the server of `--data` to the plan's first network namespace. `data` is the option's value:
 * the name of a database, or a shell command that starts some other server.
 */
export const withDataServer = (plan: ClusterPlan, data: string | undefined): ClusterPlan => {
  const [first, ...otherNamespaces] = plan.namespaces;
  const hasReplica = plan.namedServers?.some(({ name }) => name === DATA_NODE);
  if (data === undefined || hasReplica || !first) return plan;
  const database = PRODUCTS.find((name) => name === data);
  const node = planDatabase(database ?? 'postgresql', {
    name: DATA_NODE,
    namespace: first.name,
    port: DATA_PORT,
  });
  // For a shell command, PostgreSQL's plan is only a template.
  const { program: _program, database: _database, ...place } = node;
  return {
    ...plan,
    namespaces: [{ ...first, ports: [...first.ports, DATA_PORT] }, ...otherNamespaces],
    dataNode: database ? node : commandNode(data, place),
  };
};

/**
 * The environment variables that point a program to a database that we start. `host` and `port` are
 * placeholders, which the caller fills in later.
 */
export const databaseVariables = (
  database: Product,
  host: string,
  port: string,
): Record<string, string> => STORE_PRODUCTS[database].variables(host, port);
