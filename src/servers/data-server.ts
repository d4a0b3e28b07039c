/**
 * The server of `--data`. It has no links and stores no locks, so no fault of a scenario reaches
 * it.
 */

import { DATA_NODE, DATABASES, type Database } from '../model/data.ts';
import { commandNode } from './kinds/other/server-command.ts';
import { postgresVariables } from './kinds/postgresql/clients.ts';
import { replaceServers } from './replace-servers.ts';
import { type ComposeService, readComposeFile } from './runtime/compose/file.ts';
import { servicePlan } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';
import type { ClusterPlan, NodePlan } from './runtime/plan.ts';

const PORT = 16_499;

/**
 * A server of our own compose file, with another name and place. Both databases obey their last
 * `--port`.
 */
const databaseIn = (
  database: Database,
  place: Pick<NodePlan, 'name' | 'namespace' | 'port'>,
): NodePlan => {
  const service = readComposeFile(composePath()).services[
    database === 'mysql' ? 'mysql' : 'postgres-1'
  ] as ComposeService;
  const command = [...service.command, `--port=${place.port}`];
  return {
    ...place,
    role: 'other',
    processControls: false,
    program: database === 'mysql' ? 'mariadbd' : 'postgres',
    service: servicePlan(place.name, service, command),
  };
};

/** `--on mysql`: MariaDB takes the place of a user's server. */
export const useMysql = (plan: ClusterPlan): ClusterPlan => {
  const { places, nodes, namespaces } = replaceServers(plan, ['mysql']);
  return {
    ...plan,
    namespaces,
    nodes: [...nodes, databaseIn('mysql', { ...(places[0] as NodePlan), name: 'mysql' })],
  };
};

/** `data`: the value of the option. The server joins the first network namespace. */
export const withDataServer = (plan: ClusterPlan, data: string | undefined): ClusterPlan => {
  const [first, ...others] = plan.namespaces;
  if (data === undefined || !first) return plan;
  const database = DATABASES.find((name) => name === data);
  const node = databaseIn(database ?? 'postgresql', {
    name: DATA_NODE,
    namespace: first.name,
    port: PORT,
  });
  const { program: _, ...place } = node;
  return {
    ...plan,
    namespaces: [{ ...first, ports: [...first.ports, PORT] }, ...others],
    dataNode: database
      ? { ...node, role: database === 'mysql' ? 'other' : 'database' }
      : commandNode(data, place),
  };
};

/** The variables that lead a program to a database of ours. `host` and `port` are placeholders. */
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
