/** Proposes the `env` that keeps an application away from the user's own Redis and web server. */
import { list } from '../../model/phrases.ts';
import { accessOf } from '../../servers/runtime/stack/access.ts';
import { addressesIn } from '../../servers/runtime/stack/addresses.ts';
import { hostNamesOf, type Service } from '../../servers/runtime/stack/project.ts';
import { type Variables, variablesOf } from '../../servers/runtime/stack/service-program.ts';
import type { Stack } from '../../servers/runtime/stack/stack.ts';
import { filesInContainer, type ProjectFiles } from '../../testbed/project-files.ts';
import { firstFew } from './clients/client.ts';
import { isOnMongo, type Servers } from './dependencies.ts';
import type { Proposal } from './proposal.ts';
import { type LocalUrls, localUrlsIn, portValues } from './variables/local-urls.ts';
import { mongoValues } from './variables/mongo-variables.ts';
import { type ProjectVariable, variablesOfProject } from './variables/project-variables.ts';
import { redisAddressesIn, redisValues, siblingsOf } from './variables/redis-variables.ts';
import { sqlValues } from './variables/sql-variables.ts';

interface VariablesProposal extends Required<Omit<Proposal, 'unrestorable'>> {
  readonly env: Variables;
}

type StoreProposal = Pick<VariablesProposal, 'env' | 'todo'>;

const adviceOn = (variables: readonly ProjectVariable[], sentence: (names: string) => string) =>
  variables.length > 0
    ? [sentence(firstFew(variables.map(({ name, file }) => `${name} (${file})`)))]
    : [];

const proposalOf = (
  redis: StoreProposal,
  urls: LocalUrls,
  otherValues: Variables = {},
): VariablesProposal => {
  const env = { ...otherValues, ...redis.env, ...urls.env };
  const comment = 'Further variables. The test fills in the placeholders in braces.';
  const finding = (values: Variables, purpose: string): string[] =>
    Object.keys(values).length > 0
      ? [`\`env\` sets ${list(Object.keys(values))}, ${purpose}.`]
      : [];
  return {
    env,
    findings: [
      ...finding(redis.env, "so that your application uses the test's Redis"),
      ...finding(urls.env, 'so that redirects lead to the instance under test'),
    ],
    settings: Object.keys(env).length > 0 ? [{ key: 'env', value: env, comment }] : [],
    todo: [...redis.todo, ...urls.todo],
    pageChanges: urls.pageChanges,
  };
};

const redisOfProcesses = (
  variables: readonly ProjectVariable[],
  { hasRedis }: Servers,
): StoreProposal => {
  const addresses = redisAddressesIn(variables);
  if (!hasRedis) {
    const todo = adviceOn(
      addresses.filter(({ value }) => value !== ''),
      (names) =>
        `Your project names a Redis in ${names}, but its dependencies show no client, so the test starts none. If it uses Redis, write \`on: single\`, name your database under \`data\`, and pass {host} and {port} under \`env\`.`,
    );
    return { env: {}, todo };
  }
  // The test sets these two itself.
  const { REDIS_URL: _, REDIS_URLS: __, ...env } = redisValues(addresses, variables);
  // Spring reads the variable for the port even if the project does not name it.
  const hosts = addresses.filter(
    ({ form, name }) => form === 'host' && !name.startsWith('SPRING_'),
  );
  const todo = adviceOn(
    hosts.filter((host) => siblingsOf(host, ['PORT'], variables).length === 0),
    (names) =>
      `Found no variable for the port of ${names}. Let your application read the one under \`env\`, since port 6379 would be your own Redis.`,
  );
  return { env, todo };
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

export const proposeProcessVariables = (
  project: ProjectFiles,
  servers: Servers,
  ofFramework: Variables | undefined,
): VariablesProposal => {
  const variables = variablesOfProject(project);
  const mongo = mongoOfProcesses(variables, servers);
  const proposal = proposalOf(
    redisOfProcesses(variables, servers),
    localUrlsIn(variables, 'processes'),
    { ...portValues(variables), ...sqlValues(variables, servers), ...ofFramework, ...mongo.env },
  );
  return { ...proposal, todo: [...mongo.todo, ...proposal.todo] };
};

const redisOfContainers = (variables: readonly ProjectVariable[], stack: Stack): StoreProposal => {
  const { project, servers } = stack;
  const hostNames = Object.keys(project.services).flatMap((name) => hostNamesOf(project, name));
  const isOutside = ({ value }: ProjectVariable): boolean =>
    addressesIn({ HOST: value }).some(({ host }) => !hostNames.includes(host));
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
  const variables = [...ofCompose, ...ofFiles];
  return proposalOf(redisOfContainers(variables, stack), localUrlsIn(variables, 'containers'));
};
