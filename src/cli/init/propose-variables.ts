/** Proposes the `env` that keeps an application away from the user's own servers. */
import { list } from '../../model/phrases.ts';
import { SENTINEL_GROUP } from '../../model/topology.ts';
import { accessOf } from '../../servers/runtime/stack/access.ts';
import { hostsInVariables } from '../../servers/runtime/stack/addresses.ts';
import { hostNamesOf, type Service } from '../../servers/runtime/stack/project.ts';
import { type Variables, variablesOf } from '../../servers/runtime/stack/service-program.ts';
import type { Stack } from '../../servers/runtime/stack/stack.ts';
import { filesInContainer } from '../../testbed/project-files.ts';
import { firstFew } from './clients/client.ts';
import { isOnMongo, type Servers } from './dependencies.ts';
import type { Proposal } from './proposal.ts';
import type { ServerVariables } from './propose-addresses.ts';
import { type LocalUrls, localUrlsIn, portValues } from './variables/local-urls.ts';
import { mongoValues } from './variables/mongo-variables.ts';
import {
  isBareScheme,
  type ProjectVariable,
  siblingsOf,
  variablesOfProject,
} from './variables/project-variables.ts';
import { redisAddressesIn, redisValues } from './variables/redis-variables.ts';
import { sentinelValues } from './variables/sentinel-variables.ts';
import { sqlValues } from './variables/sql-variables.ts';

interface VariablesProposal
  extends Required<Pick<Proposal, 'findings' | 'settings' | 'todo' | 'pageChanges'>> {
  readonly env: Variables;
}

type StoreProposal = Pick<VariablesProposal, 'env' | 'todo'>;

const adviceOn = (variables: readonly ProjectVariable[], sentence: (names: string) => string) =>
  variables.length > 0
    ? [sentence(firstFew(variables.map(({ name, file }) => `${name} (${file})`)))]
    : [];

const proposalOf = (
  servers: StoreProposal,
  urls: LocalUrls,
  otherValues: Variables = {},
): VariablesProposal => {
  const env = { ...servers.env, ...otherValues, ...urls.env };
  const comment = 'Further variables. The test fills in the placeholders in braces.';
  const finding = (values: Variables, purpose: string): string[] =>
    Object.keys(values).length > 0
      ? [`\`env\` sets ${list(Object.keys(values))}, ${purpose}.`]
      : [];
  return {
    env,
    findings: [
      ...finding(servers.env, "so that your application uses the test's servers"),
      ...finding(urls.env, 'so that redirects lead to the instance under test'),
    ],
    settings: Object.keys(env).length > 0 ? [{ key: 'env', value: env, comment }] : [],
    todo: [...servers.todo, ...urls.todo],
    pageChanges: urls.pageChanges,
  };
};

const portAdvice = (hosts: readonly ProjectVariable[]): string[] =>
  adviceOn(
    // Spring reads the variable for the port even if the project does not name it.
    hosts.filter(({ name }) => !name.startsWith('SPRING_')),
    (names) =>
      `Found no variable for the port of ${names}. Let your application read the one under \`env\`, since the usual port would be that of your own server.`,
  );

const redisOfProcesses = (
  variables: readonly ProjectVariable[],
  { hasRedis, hasSentinel }: Servers,
): StoreProposal => {
  if (!hasRedis) return { env: {}, todo: [] };
  const addresses = redisAddressesIn(variables);
  // The test sets these two itself.
  const { REDIS_URL: _, REDIS_URLS: __, ...env } = redisValues(addresses, variables);
  const portless = addresses.filter(
    (one) => one.form === 'host' && siblingsOf(one, ['PORT'], variables).length === 0,
  );
  if (!hasSentinel) return { env, todo: portAdvice(portless) };
  const ofSentinel = sentinelValues(variables);
  const groupAdvice = Object.values(ofSentinel).includes(SENTINEL_GROUP)
    ? []
    : [
        `The test's sentinels call their primary ${SENTINEL_GROUP}. If your code names it, let it read REDIS_SENTINEL_NAME.`,
      ];
  return { env: { ...env, ...ofSentinel }, todo: [...portAdvice(portless), ...groupAdvice] };
};

const sqlOfProcesses = (variables: readonly ProjectVariable[], servers: Servers): StoreProposal => {
  const { env, portless, ofOtherProduct } = sqlValues(variables, servers);
  const otherAdvice = adviceOn(
    ofOtherProduct,
    (names) =>
      `The test does not start the database in ${names}. If your application uses that one, change \`on\` or \`data\`, and set its variables under \`env\`.`,
  );
  return { env, todo: [...portAdvice(portless), ...otherAdvice] };
};

const mongoOfProcesses = (
  variables: readonly ProjectVariable[],
  servers: Servers,
): StoreProposal => {
  if (!isOnMongo(servers)) return { env: {}, todo: [] };
  const found = mongoValues(variables, servers);
  const names = list(Object.keys(found)) || 'MONGODB_URL or MONGODB_URI';
  // The test sets these two itself.
  const { MONGODB_URL: _, MONGODB_URI: __, ...env } = found;
  return {
    env,
    todo: [
      `Your application must take its MongoDB from ${names}. If it reads another variable, that must be under \`env\`.`,
    ],
  };
};

/** The variables that lead a lock to its Redis or its SQL database. */
export const serverValuesOf = (
  allVariables: readonly ProjectVariable[],
  servers: Servers,
): StoreProposal => {
  const variables = allVariables.filter((variable) => !isBareScheme(variable));
  return (servers.hasRedis ? redisOfProcesses : sqlOfProcesses)(variables, servers);
};

/** `serverVariables` are the names under which the project itself expects its servers. */
export const proposeProcessVariables = (
  allVariables: readonly ProjectVariable[],
  servers: Servers,
  ofFramework: Variables | undefined,
): VariablesProposal & { readonly serverVariables: ServerVariables } => {
  const variables = allVariables.filter((variable) => !isBareScheme(variable));
  const mongo = mongoOfProcesses(variables, servers);
  const sql = sqlOfProcesses(variables, servers);
  const redis = redisOfProcesses(variables, servers);
  // The framework knows its database's driver best, but not the number of a Redis database.
  const env = { ...sql.env, ...ofFramework, ...mongo.env, ...redis.env };
  const ofProject = Object.keys({ ...sql.env, ...mongo.env, ...redis.env });
  const proposal = proposalOf(
    {
      env: Object.fromEntries(ofProject.map((name) => [name, env[name] ?? ''])),
      todo: [...mongo.todo, ...sql.todo, ...redis.todo],
    },
    localUrlsIn(variables, 'processes'),
    { ...portValues(variables), ...env },
  );
  const addressesOf = (values: Variables, usual: string): string[] =>
    Object.keys(values)
      .filter((name) => values[name]?.includes('{'))
      .concat(variables.some(({ name }) => name === usual) ? usual : []);
  const serverVariables = {
    sql: addressesOf(sql.env, 'DATABASE_URL'),
    redis: addressesOf(redis.env, 'REDIS_URL'),
  };
  return { ...proposal, serverVariables };
};

const redisOfContainers = (variables: readonly ProjectVariable[], stack: Stack): StoreProposal => {
  const { project, servers } = stack;
  const hostNames = Object.keys(project.services).flatMap((name) => hostNamesOf(project, name));
  const isOutside = ({ value }: ProjectVariable): boolean =>
    hostsInVariables({ HOST: value }).some(({ host }) => !hostNames.includes(host));
  const addresses = redisAddressesIn(variables);
  const outside = addresses.filter(isOutside);
  const [redis, ...otherRedises] = servers.filter(({ product }) => product === 'redis');
  if (redis === undefined) return { env: {}, todo: [] };
  const hasPassword = accessOf(stack, redis).password !== undefined;
  const movable = outside.filter(
    ({ form }) => otherRedises.length === 0 && !(hasPassword && form === 'url'),
  );
  return {
    env: redisValues(movable, variables, { service: redis.name, hasPassword }),
    todo: adviceOn(
      outside.filter((address) => !movable.includes(address)),
      (names) =>
        `The Redis in ${names} is outside the stack. In the compose file, give your application the address of a service such as ${redis.name}, with its password if it has one.`,
    ),
  };
};

export const proposeContainerVariables = (stack: Stack): VariablesProposal => {
  const { project, application } = stack;
  const ofCompose = application
    .flatMap(({ name }) => Object.entries(variablesOf(project.services[name] as Service)))
    .map(([name, value]) => ({ name, value, file: project.file }));
  const ofFiles = variablesOfProject(filesInContainer(project, application[0]?.name ?? '')).filter(
    ({ name }) => !ofCompose.some((other) => other.name === name),
  );
  const variables = [...ofCompose, ...ofFiles].filter((variable) => !isBareScheme(variable));
  return proposalOf(redisOfContainers(variables, stack), localUrlsIn(variables, 'containers'));
};
