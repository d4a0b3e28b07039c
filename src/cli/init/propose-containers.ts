/**
 * Proposes a configuration for an application that runs from a compose file. The services are
 * chosen as `test --stack` would choose them. This file adds what the compose file usually lacks,
 * which is the command that creates the tables.
 */
import { list } from '../../model/phrases.ts';
import { MOST_ROLES } from '../../model/roles.ts';
import { servicesUsedBy } from '../../servers/runtime/stack/addresses.ts';
import { chooseApplicationStack } from '../../servers/runtime/stack/application-stack.ts';
import type { Project } from '../../servers/runtime/stack/project.ts';
import { programOf } from '../../servers/runtime/stack/service-program.ts';
import { type Stack, stackInWords } from '../../servers/runtime/stack/stack.ts';
import { documentedMigration, migrates, migrationIn, springMigrates } from './migrations.ts';
import { filesInContainer, filesInFolder } from './project-files.ts';
import { NO_MIGRATION, NO_SQL, type Proposal, UNKNOWN_SETUP } from './proposal.ts';

/** The official images of PostgreSQL and MySQL run the scripts in this folder on a new database. */
const INIT_FOLDER = '/docker-entrypoint-initdb.d';
/** The files in which a team writes down its everyday commands. */
const NOTES = /^(Makefile|justfile|(readme|contributing|develop\w*)\.(md|rst))$/i;

const sqlServersOf = ({ servers }: Stack): string[] =>
  servers.filter(({ product }) => product && product !== 'redis').map(({ name }) => name);

/** Says which service creates the tables by itself, if one does. */
const builtInMigration = (stack: Stack): string | undefined => {
  const { project, application, setups } = stack;
  const runsMigration = (name: string): boolean =>
    migrates(programOf(project, name).command, filesInContainer(project, name));
  const usesDatabase = (name: string): boolean =>
    servicesUsedBy(project, name).some((used) => sqlServersOf(stack).includes(used));
  const setup = setups.find(
    (name) =>
      runsMigration(name) ||
      /migrat|flyway|liquibase/.test(`${name} ${programOf(project, name).image}`) ||
      (usesDatabase(name) && !/seed|fixtures/.test(name)),
  );
  if (setup !== undefined) return `${setup} prepares the database.`;
  const role = application.find(
    ({ name }) =>
      runsMigration(name) ||
      springMigrates(filesInContainer(project, name), project.services[name]?.environment),
  );
  return role && `${role.name} seems to create its tables when it starts.`;
};

/** A script that only adds a user or an extension does not count. */
const initScripts = (stack: Stack): string | undefined => {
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

/** The command that creates the tables, in a container of the first role. */
const migrationOf = ({ project, application }: Stack): string | undefined => {
  const roles = application.map(({ name }) => name);
  const commands = roles.map((name) => programOf(project, name).command).join('\n');
  const python = {
    prefix: /\b(uv|poetry|pipenv|pdm) run /.exec(commands)?.[0] ?? '',
    program: /\bpython3\b/.test(commands) ? 'python3' : 'python',
  };
  const [first = ''] = roles;
  const files = filesInContainer(project, first);
  const here = filesInFolder('.');
  const notes = [...project.files, ...here.list(0).filter((path) => NOTES.test(path))];
  const documented = documentedMigration(notes.map(here.read).join('\n'), first, files);
  if (documented === undefined) return migrationIn(files, python);
  // The command may be a word that only the entrypoint understands.
  const needsEntrypoint = documented.verb === 'run' && programOf(project, first).hasEntrypoint;
  return `${needsEntrypoint ? `docker compose run --rm ${first} ` : ''}${documented.command}`;
};

const proposeSetup = (stack: Stack): Omit<Proposal, 'todo'> => {
  if (sqlServersOf(stack).length === 0) return { findings: [], settings: [] };
  const place = `It runs in a container of ${stack.application[0]?.name}.`;
  const builtIn = builtInMigration(stack) ?? initScripts(stack);
  const value = builtIn === undefined ? migrationOf(stack) : undefined;
  if (value !== undefined) {
    const comment = `Creates the tables in the empty database. ${place}\nAdd the rows that your requests need.`;
    return {
      findings: [`Found no service that creates the tables, so the setup is \`${value}\`.`],
      settings: [{ key: 'setup', value, comment }],
    };
  }
  const seed = { ...UNKNOWN_SETUP, value: './seed', comment: 'Adds the rows that requests need.' };
  const example = builtIn === undefined ? UNKNOWN_SETUP : seed;
  return {
    findings: [builtIn ?? NO_MIGRATION],
    settings: [{ ...example, comment: `${example.comment}\n${place}` }],
  };
};

/** @throws UsageError if the project has no application or no server, or cannot be isolated */
export const proposeContainers = (project: Project): Proposal => {
  const whole = chooseApplicationStack(project, { services: [], servers: [] });
  const services = whole.application.slice(0, MOST_ROLES).map(({ name }) => name);
  const leftOut = whole.application.slice(MOST_ROLES).map(({ name }) => name);
  const stack = chooseApplicationStack(project, { services, servers: [] });
  const setup = proposeSetup(stack);
  return {
    findings: [
      `Found ${stackInWords(stack)}`,
      ...(leftOut.length > 0
        ? [`A test has at most ${MOST_ROLES} services, so \`services\` lacks ${list(leftOut)}.`]
        : []),
      ...setup.findings,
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
      ...setup.settings,
    ],
    todo: sqlServersOf(stack).length > 0 ? [] : [NO_SQL],
  };
};
