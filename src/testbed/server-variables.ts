/**
 * Decides, for every kind of server, what a variable that the test sets holds if the user gives it
 * too. Such a variable always leads to a server of the test. With `--env DATABASE_URL`, a setup
 * would otherwise migrate and empty the database whose address is in the developer's shell.
 */

import { DATA_NODE } from '../model/data.ts';
import { placeholderNamesIn } from '../model/placeholder.ts';
import { runsInContainers } from '../model/roles.ts';
import { hasAbility, productOfOn, type TopologyKind } from '../model/topology.ts';
import { databaseVariables } from '../servers/data-server.ts';
import { postgresVariables } from '../servers/kinds/postgresql/clients.ts';
import { clientsOf } from '../servers/kinds.ts';
import type { ClusterPlan } from '../servers/runtime/plan.ts';
import { hostsInVariables } from '../servers/runtime/stack/addresses.ts';
import { inStack } from '../servers/stack-addresses.ts';
import { serverPlaceholders, templatesOf } from './drivers/placeholders.ts';
import type { UsersProgram } from './instance-resources.ts';

type Variables = UsersProgram['environment'];

/**
 * The variables of a topology, such as REDIS_SENTINELS. Their values are known only when an
 * instance starts, and no placeholder can spell all of them, so the user cannot change them.
 */
const topologyVariablesOf = (on: TopologyKind): string[] => {
  if (on.startsWith('postgresql')) return Object.keys(postgresVariables('', ''));
  if (!hasAbility(on, 'redis')) return on === 'other' ? [] : [clientsOf(on)?.variable ?? []].flat();
  const ofSentinel = on === 'sentinel' ? ['REDIS_SENTINELS', 'REDIS_SENTINEL_NAME'] : [];
  return ['REDIS_URL', 'REDIS_URLS', ...ofSentinel];
};

/** The variables of the databases of `--on mysql`, `--on mongodb` and `--data`, as templates. */
const databaseVariablesOf = ({ nodes, dataNode, namedServers }: ClusterPlan): Variables => {
  const first = nodes.find(({ database }) => database)?.database;
  const replicated = namedServers?.find(({ name }) => name === DATA_NODE);
  const second = dataNode?.database ?? productOfOn(replicated?.topology);
  return {
    ...(first && databaseVariables(first, '{host}', '{port}')),
    ...(second && databaseVariables(second, `{${DATA_NODE}.host}`, `{${DATA_NODE}.port}`)),
  };
};

/** The variables in which the test passes the addresses of its servers. */
export const serverVariableNames = (on: TopologyKind, plan: ClusterPlan): string[] => [
  ...topologyVariablesOf(on),
  // A setting such as PGDATABASE cannot lead to another server.
  ...Object.entries(databaseVariablesOf(plan)).flatMap(([name, template]) =>
    placeholderNamesIn([template]).length > 0 ? name : [],
  ),
];

/** Whether the value has a placeholder of a server, or the host name of a service of the stack. */
const namesServerOf = (plan: ClusterPlan, variable: Variables): boolean => {
  const { nodes, dataNode, namedServers = [] } = plan;
  const servers = [nodes, dataNode ?? [], namedServers].flat().map(({ name }) => name);
  const placeholders = serverPlaceholders(servers, true);
  const hostNames = inStack(nodes).flatMap(({ server }) => server.hostNames);
  // A value that is passed by its name is no template, even if it has braces.
  const templates = Object.values(templatesOf(variable, false).variables);
  return (
    placeholderNamesIn(templates).some((name) => placeholders.includes(name)) ||
    hostsInVariables(variable).some(({ host }) => hostNames.includes(host))
  );
};

/** A value that only spells out the test's own address loses nothing when it is replaced. */
const OWN_ADDRESS = /^(?:redis:\/\/)?(?:\{server\}|\{host\}|\{port\}|\{host\}:\{port\})(?:\/0?)?$/;

export interface ServerVariables {
  /** The variables of `--env` that stay, and those of the test's databases. */
  readonly environment: Variables;
  /** One for each value that is replaced. They do not quote it, since it may have a password. */
  readonly warnings: readonly string[];
}

/** @param plan with the server of `--data` */
export const withServerVariables = (
  { source, on, environment }: Omit<UsersProgram, 'lockName'>,
  plan: ClusterPlan,
): ServerVariables => {
  // A container has the variables of its compose file, and can reach nothing outside the test.
  if (runsInContainers(source)) return { environment, warnings: [] };
  const names = serverVariableNames(on, plan);
  const unchangeable = topologyVariablesOf(on);
  const isReplaced = ([name, value]: readonly [string, string]): boolean =>
    names.includes(name) &&
    (unchangeable.includes(name) || !namesServerOf(plan, { [name]: value }));
  const variables = Object.entries(environment);
  return {
    environment: {
      ...databaseVariablesOf(plan),
      ...Object.fromEntries(variables.filter((variable) => !isReplaced(variable))),
    },
    warnings: variables
      .filter(isReplaced)
      .filter(([, value]) => !OWN_ADDRESS.test(value))
      .map(
        ([name]) =>
          `The test replaces your value of ${name} with that for its own server. To pass yours on, use a variable with another name.`,
      ),
  };
};
