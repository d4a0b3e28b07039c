/**
 * Proposes a configuration for an application that runs from a compose file. The services are
 * chosen as `test --stack` would choose them. This file adds what the compose file usually lacks,
 * which is the command that creates the tables and their rows.
 */

import { list } from '../../model/phrases.ts';
import { MOST_ROLES } from '../../model/roles.ts';
import { servicesUsedBy } from '../../servers/runtime/stack/addresses.ts';
import { chooseApplicationStack } from '../../servers/runtime/stack/application-stack.ts';
import { failoverObstacleOf } from '../../servers/runtime/stack/failover-obstacle.ts';
import { builderOf, type Project } from '../../servers/runtime/stack/project.ts';
import { programOf } from '../../servers/runtime/stack/service-program.ts';
import {
  redisServersIn,
  type Stack,
  sqlServersIn,
  stackInWords,
} from '../../servers/runtime/stack/stack.ts';
import { filesInContainer, filesInFolder } from '../../testbed/project-files.ts';
import { foreignAddressesIn } from './foreign-addresses.ts';
import {
  addsExampleRows,
  type ComposeCall,
  documentedCalls,
  migrates,
  migrationIn,
  springMigrates,
} from './migrations.ts';
import {
  BLANK_STATE,
  NO_DATABASE,
  NO_MIGRATION,
  type Proposal,
  type Setting,
  UNKNOWN_SETUP,
} from './proposal.ts';
import { proposeContainerVariables } from './propose-variables.ts';

/** The official images of PostgreSQL and MySQL run the scripts in this folder on a new database. */
const INIT_FOLDER = '/docker-entrypoint-initdb.d';
/** The files in which a team writes down its everyday commands. */
const DOCUMENTATION_FILE = /^(Makefile|justfile|(readme|contributing|develop\w*)\.(md|rst))$/i;

const sqlServersOf = ({ servers }: Stack): string[] =>
  servers
    .filter(({ product }) => product === 'postgresql' || product === 'mysql')
    .map(({ name }) => name);

const runsMigration = (project: Project, name: string): boolean =>
  migrates(programOf(project, name).command, filesInContainer(project, name));

/** Says which one-off service creates the tables, if one does. */
const describeMigratingSetup = (stack: Stack): string | undefined => {
  const { project, setups } = stack;
  const usesDatabase = (name: string): boolean =>
    servicesUsedBy(project, name).some((used) => sqlServersOf(stack).includes(used));
  const setup = setups.find(
    (name) =>
      runsMigration(project, name) ||
      /migrat|flyway|liquibase/.test(`${name} ${programOf(project, name).image}`) ||
      (usesDatabase(name) && !/seed|fixtures/.test(name)),
  );
  return setup && `${setup} prepares the database.`;
};

/** Says which service of the application creates the tables when it starts, if one does. */
const describeMigratingRole = ({ project, application }: Stack): string | undefined => {
  const role = application.find(
    ({ name }) =>
      runsMigration(project, name) ||
      springMigrates(filesInContainer(project, name), project.services[name]?.environment),
  );
  return role && `${role.name} seems to create its tables when it starts.`;
};

/**
 * Says which database creates the tables with its init scripts, if one does. A script that only
 * adds a user or an extension does not count.
 */
const describeInitScripts = (stack: Stack): string | undefined => {
  const server = sqlServersOf(stack).find((name) => {
    const service = stack.project.services[name];
    const sources = service?.volumes.filter(({ target }) => target.startsWith(INIT_FOLDER)) ?? [];
    return sources.some(({ source = '' }) => {
      const files = filesInFolder(source);
      return ['.', ...files.list(0)].some((path) => /create table/i.test(files.read(path)));
    });
  });
  return server && `The scripts that ${server} runs at its first start create the tables.`;
};

/** The command that creates the tables by the conventions of the first role's framework. */
const usualMigration = ({ project, application }: Stack): ComposeCall | undefined => {
  const roles = application.map(({ name }) => name);
  const commands = roles.map((name) => programOf(project, name).command).join('\n');
  const command = migrationIn(filesInContainer(project, roles[0] ?? ''), {
    prefix: /\b(uv|poetry|pipenv|pdm) run /.exec(commands)?.[0] ?? '',
    program: /\bpython3\b/.test(commands) ? 'python3' : 'python',
  });
  return command === undefined ? undefined : { verb: 'exec', command };
};

/**
 * Joins the commands into one setup. A command of `docker compose run` may be a word that only the
 * service's entrypoint understands, so in that case the commands keep their `docker compose`.
 */
const scriptOf = (calls: readonly ComposeCall[], project: Project, service: string): string => {
  const needsEntrypoint =
    calls.some(({ verb }) => verb === 'run') && programOf(project, service).hasEntrypoint;
  const prefixOf = (verb: string): string =>
    needsEntrypoint ? `docker compose ${verb === 'run' ? 'run --rm' : verb} ${service} ` : '';
  return calls.map(({ verb, command }) => prefixOf(verb) + command).join(' && ');
};

/**
 * For an application that creates its tables when it starts. They do not exist yet during `setup`,
 * so the rows must come later.
 */
const PREPARATION: Setting = {
  key: 'prepare',
  value: 'curl -fsS -X POST http://127.0.0.1:{listen}/products',
  comment: 'Adds the rows that requests need, once the application has started.',
  isExample: true,
};

const proposeUnknownSetup = (stack: Stack, isPublished: boolean, howToWrite: string) => {
  const value = usualMigration(stack)?.command ?? UNKNOWN_SETUP.value;
  const setup = { ...UNKNOWN_SETUP, value, comment: `${UNKNOWN_SETUP.comment}\n${howToWrite}` };
  if (!isPublished) return { findings: [NO_MIGRATION], settings: [setup] };
  const finding = `${stack.application[0]?.name} runs a published image, which may create its tables when it starts. If it does not, put the command into \`setup\`.`;
  return { findings: [finding], settings: [setup, PREPARATION] };
};

/**
 * If the stack creates its tables by itself, the setup only adds rows. Otherwise it first runs the
 * migration that the team has documented, or else the framework's usual one.
 */
const proposeSetup = (stack: Stack): Omit<Proposal, 'todo'> => {
  if (sqlServersOf(stack).length === 0) return { findings: [], settings: [] };
  const { project, application } = stack;
  const firstRole = application[0]?.name ?? '';
  const setupServiceNote = describeMigratingSetup(stack);
  const migratingRoleNote =
    setupServiceNote === undefined ? describeMigratingRole(stack) : undefined;
  if (migratingRoleNote !== undefined)
    return { findings: [migratingRoleNote], settings: [PREPARATION] };

  const here = filesInFolder('.');
  const documentationFiles = [
    ...project.files,
    ...here.list(0).filter((path) => DOCUMENTATION_FILE.test(path)),
  ];
  const documented = documentedCalls(documentationFiles.map(here.read).join('\n'), firstRole);
  const files = filesInContainer(project, firstRole);
  const existingMigrationNote = setupServiceNote ?? describeInitScripts(stack);
  // A published image need not have the files of this folder, so their conventions are only a hint.
  const isPublished = builderOf(project, firstRole) === undefined;
  const usual = isPublished ? undefined : usualMigration(stack);
  const migration = existingMigrationNote
    ? undefined
    : (documented.find(({ command }) => migrates(command, files)) ?? usual);
  const howToWrite = `Write it as you would after \`docker compose run ${firstRole}\`.`;
  if (existingMigrationNote === undefined && migration === undefined)
    return proposeUnknownSetup(stack, isPublished, howToWrite);

  const seed = documented.find((call) => call !== migration && addsExampleRows(call.command));
  const calls = [migration, seed].filter((call) => call !== undefined);
  const purpose = migration
    ? 'Creates the tables in the empty database, and should add the rows that your requests need.'
    : 'Adds the rows that your requests need.';
  // Without any command, `seed` is written as an example for the user to replace.
  const value = scriptOf(calls, project, firstRole) || 'seed';
  const foreign = foreignAddressesIn(
    'the setup',
    value,
    stack.servers.flatMap(({ hostNames }) => hostNames),
  );
  if (foreign) {
    const setup = { ...UNKNOWN_SETUP, value: foreign.shown, comment: foreign.reason };
    return { findings: [foreign.reason], settings: [setup] };
  }
  return {
    findings: [
      existingMigrationNote ??
        `Found no service that creates the tables, so the setup runs \`${migration?.command}\`.`,
      ...(seed ? [`The setup adds your example rows with \`${seed.command}\`.`] : []),
    ],
    settings: [
      { key: 'setup', value, comment: `${purpose}\n${howToWrite}`, isExample: calls.length === 0 },
    ],
  };
};

const MANAGED_REDIS: Setting = {
  key: 'on',
  value: 'managed',
  comment: 'Gives your Redis a replica that can take over, as a hosted Redis has.',
};

/** `on: managed` applies to every Redis of the stack, so one obstacle rules it out for all. */
const proposeFailover = (stack: Stack) => {
  const redises = redisServersIn(stack).map(({ name }) => name);
  const findings = redises.flatMap((name) => {
    const obstacle = failoverObstacleOf(stack.project, name);
    return obstacle ? `The test gives Redis no replica, because ${name} ${obstacle}.` : [];
  });
  const managed = findings.length === 0 ? redises : [];
  const promoted = [...managed, ...sqlServersIn(stack).map(({ name }) => name)];
  const interrupted = stack.servers
    .map(({ name }) => name)
    .filter((name) => !promoted.includes(name));
  return { findings, settings: managed.length > 0 ? [MANAGED_REDIS] : [], promoted, interrupted };
};

/** @throws UsageError if the project has no application or no server, or cannot be isolated */
export const proposeContainers = (project: Project): Proposal => {
  const fullStack = chooseApplicationStack(project, { services: [], servers: [] });
  const services = fullStack.application.slice(0, MOST_ROLES).map(({ name }) => name);
  const leftOut = fullStack.application.slice(MOST_ROLES).map(({ name }) => name);
  const choice = { services, servers: [] };
  const variables = proposeContainerVariables(chooseApplicationStack(project, choice));
  const stack = chooseApplicationStack(project, { ...choice, variables: variables.env });
  const setup = proposeSetup(stack);
  const unrestorable = stack.servers.filter(({ product }) => !product).map(({ name }) => name);
  const hasDatabase = stack.servers.some(({ product }) => product && product !== 'redis');
  const { promoted, interrupted, ...replica } = proposeFailover(stack);
  const needsState = unrestorable.length === stack.servers.length;
  return {
    findings: [
      `Found ${stackInWords(stack).join('\n')}`,
      ...(leftOut.length > 0
        ? [`A test has at most ${MOST_ROLES} services, so \`services\` lacks ${list(leftOut)}.`]
        : []),
      ...replica.findings,
      ...variables.findings,
      ...setup.findings,
      'Your application must reach its servers by their names in the compose file, since the copy that the test starts can reach nothing else.',
    ],
    settings: [
      {
        key: 'stack',
        value: project.files[0] ?? '',
        comment: 'The test starts an isolated copy, and leaves your containers and volumes alone.',
      },
      {
        key: 'services',
        value: services,
        comment: 'The services to test, with two instances each. The first gets the requests.',
      },
      ...replica.settings,
      ...variables.settings,
      ...setup.settings,
      ...(needsState ? [BLANK_STATE] : []),
    ],
    todo: [...variables.todo, ...(hasDatabase || needsState ? [] : [NO_DATABASE])],
    unrestorable,
    failover: { promoted, interrupted },
    pageChanges: variables.pageChanges,
  };
};
