/**
 * Adds servers for the application's data to a cluster plan. With `--data postgresql`, for example,
 * a PostgreSQL starts beside the servers of the lock. That server has no links and stores no locks,
 * so only faults in the proxy reach it. The file also puts MariaDB into the plan for `--on mysql`.
 */

import { DATA_NODE, DATABASES, type Database } from '../model/data.ts';
import { commandNode } from './kinds/other/server-command.ts';
import { postgresVariables } from './kinds/postgresql/clients.ts';
import { replaceServers } from './replace-servers.ts';
import { type ComposeService, readComposeFile } from './runtime/compose/file.ts';
import { servicePlan } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';
import type { ClusterPlan, NodePlan } from './runtime/plan.ts';

export const DATA_PORT = 16_499;

/**
 * Plans a database from our docker-compose.yml under another name, network namespace and port. The
 * port is simply appended to the command, because both databases obey their last `--port`.
 */
const planDatabase = (
  database: Database,
  place: Pick<NodePlan, 'name' | 'namespace' | 'port'>,
): NodePlan => {
  const service = readComposeFile(composePath()).services[
    database === 'mysql' ? 'mysql' : 'postgres-1'
  ] as ComposeService;
  const command = [...service.command, `--port=${place.port}`];
  return {
    ...place,
    // The test treats this server as a black box.
    role: 'other',
    processControls: false, // no fault steps its clock or slows its disk
    program: database === 'mysql' ? 'mariadbd' : 'postgres',
    service: servicePlan(place.name, service, command),
  };
};

/**
 * Applies `--on mysql`: MariaDB replaces the plan's standalone Redis servers, as a server from
 * `--server` would.
 */
export const useMysql = (plan: ClusterPlan): ClusterPlan => {
  // `places` are the plans of the removed Redis servers. MariaDB takes the first one's address.
  const { places, nodes, namespaces } = replaceServers(plan, ['mysql']);
  return {
    ...plan,
    namespaces,
    nodes: [...nodes, planDatabase('mysql', { ...(places[0] as NodePlan), name: 'mysql' })],
  };
};

/**
 * Adds the server of `--data` to the plan's first network namespace. `data` is the option's value:
 * `postgresql`, `mysql`, or a shell command that starts some other server.
 */
export const withDataServer = (plan: ClusterPlan, data: string | undefined): ClusterPlan => {
  const [first, ...otherNamespaces] = plan.namespaces;
  if (data === undefined || !first) return plan;
  const database = DATABASES.find((name) => name === data);
  const node = planDatabase(database ?? 'postgresql', {
    name: DATA_NODE,
    namespace: first.name,
    port: DATA_PORT,
  });
  // For a shell command, PostgreSQL's plan is only a template, and its program is dropped.
  const { program: _, ...place } = node;
  return {
    ...plan,
    namespaces: [{ ...first, ports: [...first.ports, DATA_PORT] }, ...otherNamespaces],
    // PostgreSQL has the node role `database`, whereas MariaDB stays a black box.
    dataNode: database
      ? { ...node, role: database === 'mysql' ? 'other' : 'database' }
      : commandNode(data, place),
  };
};

/**
 * The environment variables that point a program to a database that we start. `host` and `port` are
 * placeholders, which the caller fills in later.
 */
export const databaseVariables = (
  database: Database,
  host: string,
  port: string,
): Record<string, string> =>
  database === 'postgresql'
    ? postgresVariables(host, port)
    : {
        DATABASE_URL: `mysql://app@${host}:${port}/app`,
        JDBC_DATABASE_URL: `jdbc:mysql://${host}:${port}/app?user=app`,
        MYSQL_HOST: host,
        MYSQL_TCP_PORT: port,
      };
