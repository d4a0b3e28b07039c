/** Works out which servers the user has allowed, with an option or by passing their addresses. */

import { relative } from 'node:path';
import { type Source, serviceOptionsOf } from '../../model/custom-lock.ts';
import { runsInContainers } from '../../model/roles.ts';
import { appRequestsOf } from '../../model/service.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import { inStack } from '../../servers/stack-addresses.ts';
import { scriptsOf, templatesOf, templateTextsOf } from '../drivers/placeholders.ts';
import type { UsersProgram } from '../instance-resources.ts';
import { serverVariableNames } from '../server-variables.ts';
import { type DatabaseAddress, isNameOf, isOutsideOf } from './address.ts';
import { commandsInProject, serverAddressesIn } from './command-addresses.ts';
import { databaseUrlsIn, hostAddressIn, redisUrlsIn } from './database-urls.ts';
import { ownMongoOf, ownRedisOf, ownSqlServerOf } from './own-servers.ts';
import { allowedDatabasesIn, passedDatabases } from './passed-databases.ts';
import { addressesInVariables, urlHostsIn } from './variable-addresses.ts';

export interface Allowances {
  /** The databases that the user has named as such, by a URL or with `--allow-database`. */
  readonly declared: readonly DatabaseAddress[];
  /** The values of `--allow-server`. */
  readonly servers: readonly DatabaseAddress[];
  /** All of those, and every other address in a command or a variable. */
  readonly passed: readonly DatabaseAddress[];
  /** The web servers to which a client may write, because they are allowed or its command names them. */
  readonly forClients: readonly DatabaseAddress[];
}

const ADDRESS_OF_TEST = /\{(?:url|listen)\}|\$\{?(?:BASE_URL|PORT)\b/;

/**
 * The commands in which an address stands for a second server, with their variables filled in. A
 * command that sends the requests must also have the test's address. Otherwise, as in
 * `curl localhost:3000/buy`, the user's own server stands where the test's should. A variable that
 * no command names does not count, since APP_URL and its like have the address of that server too.
 */
const commandsWithSecondServer = ({ source, environment }: UsersProgram): string[] => {
  const service = serviceOptionsOf(source);
  const requests = appRequestsOf(service);
  const filled = (command = ''): string =>
    command.replace(/\$\{?(?!BASE_URL\b)(\w+)\}?/g, (text, name) => environment[name] ?? text);
  const senders = [
    service.client,
    ...requests.flatMap((request) => ('command' in request ? request.command : [])),
  ];
  return [
    ...senders.map(filled).filter((command) => ADDRESS_OF_TEST.test(command)),
    ...[service, ...requests].map(({ prepare }) => filled(prepare)),
  ];
};

export const commandsOf = ({ source }: UsersProgram, { setupCommand }: ClusterPlan): string[] => [
  source.kind === 'program' ? source.command.join(' ') : relative('.', source.file),
  ...templateTextsOf(source, { variables: {}, files: {} }),
  ...scriptsOf(source),
  ...(setupCommand?.service.command ?? []),
];

/** A host without a port stands for all its ports. */
export const allowedServersIn = ({ allowServer = [] }: Source): DatabaseAddress[] =>
  allowServer
    .flatMap((text) => hostAddressIn(text) ?? [])
    .map((address) =>
      'host' in address && !address.port ? { ...address, isAnyPort: true } : address,
    );

export const allowancesOf = (program: UsersProgram, plan: ClusterPlan): Allowances => {
  const { source, on, environment } = program;
  // No value of these variables can stand for a second server.
  const ofTest = serverVariableNames(on, plan);
  const variables = Object.fromEntries(
    Object.entries(environment).filter(([name]) => !ofTest.includes(name)),
  );
  const commands = commandsOf(program, plan);
  const values = [
    ...Object.values(variables),
    ...Object.values(templatesOf(variables, false).files).map(({ text }) => text),
  ];
  const test = {
    hasDatabase: Boolean(ownSqlServerOf(program, plan) ?? ownMongoOf(plan)),
    hasRedis: Boolean(ownRedisOf(program, plan)),
  };
  // For a container, `db` is the test's service. On this machine, it may be the user's own.
  const serviceNames = runsInContainers(source)
    ? inStack([plan.nodes, plan.dataNode ?? []].flat()).flatMap(({ server }) => server.hostNames)
    : [];
  const isOutsideStack = isOutsideOf(serviceNames);
  const declared = [
    ...[...commands, ...values]
      .flatMap((text) => [...databaseUrlsIn(text), ...redisUrlsIn(text)])
      .filter(isOutsideStack),
    ...(source.allowDatabase ?? []).flatMap(allowedDatabasesIn),
  ];
  const servers = allowedServersIn(source);
  const addressesIn = (texts: readonly string[], itsVariables = {}): DatabaseAddress[] => [
    ...passedDatabases({ ...test, texts, variables: itsVariables }),
    ...[...texts.flatMap(urlHostsIn), ...addressesInVariables(itsVariables)].map(
      ({ address }) => address,
    ),
  ];
  // `init` copies commands from the project, and the addresses in those are not the user's choice.
  // For that of a database, the command line has already refused the configuration.
  const copied = addressesIn(commandsInProject().map(({ command }) => command));
  const databases = commands.flatMap((command) => serverAddressesIn(command, test));
  const isChosen = (address: DatabaseAddress): boolean =>
    !copied.some((one) => isNameOf(one, address)) ||
    databases.some((one) => isNameOf(one, address));
  const written = [...addressesIn(commands).filter(isChosen), ...addressesIn(values, variables)];
  return {
    declared,
    servers,
    passed: [...written.filter(isOutsideStack), ...declared, ...servers],
    forClients: [...addressesIn(commandsWithSecondServer(program)), ...declared, ...servers],
  };
};
