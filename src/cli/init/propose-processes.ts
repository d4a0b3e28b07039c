/**
 * Proposes a configuration for an application that runs as processes on the user's machine. The
 * commands come from its Procfile or its framework, and the servers from its dependencies.
 */

import { list } from '../../model/phrases.ts';
import { MOST_ROLES } from '../../model/roles.ts';
import { PRODUCT_NAMES } from '../../model/topology.ts';
import type { ProjectFiles } from '../../testbed/project-files.ts';
import { type Application, applicationIn, commandIn, processIn } from './application-folder.ts';
import { type Servers, serversIn } from './dependencies.ts';
import { type Framework, frameworkIn, localPython } from './frameworks.ts';
import { migrates, migrationIn, springMigrates } from './migrations.ts';
import { parseProcfile } from './procfile.ts';
import { NO_MIGRATION, NO_SQL, type Proposal, type Setting, UNKNOWN_SETUP } from './proposal.ts';
import { proposeAddresses } from './propose-addresses.ts';
import { proposeProcessVariables } from './propose-variables.ts';

const proposalOf = (fields: Partial<Proposal>): Proposal => ({
  findings: [],
  settings: [],
  todo: [],
  ...fields,
});

const proposeServers = ({ sql, hasRedis }: Servers): Proposal => {
  const comment = 'The test starts its own servers, and passes DATABASE_URL or REDIS_URL.';
  if (sql === undefined && !hasRedis) {
    return proposalOf({
      settings: [{ key: 'on', value: 'postgresql-single', comment, isExample: true }],
      todo: [
        'Its dependencies name no client for PostgreSQL, MySQL or Redis. Set `on` to postgresql-single, mysql or single (one Redis), or start another server with --server.',
      ],
    });
  }
  const names = [...(sql ? [PRODUCT_NAMES[sql]] : []), ...(hasRedis ? ['Redis'] : [])];
  const sqlOnly = sql === 'mysql' ? 'mysql' : 'postgresql-single';
  const on: Setting = hasRedis
    ? { key: 'on', value: 'single', comment: `${comment}\n\`single\` is one Redis.` }
    : { key: 'on', value: sqlOnly, comment };
  const data = { key: 'data', value: sql ?? '', comment: 'The database beside Redis.' };
  return proposalOf({
    findings: [`Its dependencies show that it uses ${list(names)}.`],
    settings: sql && hasRedis ? [on, data] : [on],
    todo: sql ? [] : [NO_SQL],
  });
};

/**
 * A Procfile is written for a machine that is thrown away. On the user's own, a step such as
 * `echo > .env` would destroy a file.
 */
const CHANGES_FILES = />(?!>?\s*(&|\/dev\/))|(^|[;&|]\s*)(rm|mv|cp|sed -i)\s/;

const fileWarning = (name: string, key: string): string =>
  `The command of ${name} changes files, and the test would run it in this folder. Check it under \`${key}\`.`;

const proposeSetup = (
  { folder, files }: Application,
  migratesInCommand: boolean,
  releaseCommand?: string,
) => {
  if (releaseCommand !== undefined && CHANGES_FILES.test(releaseCommand)) {
    return proposalOf({
      settings: [{ ...UNKNOWN_SETUP, value: releaseCommand }],
      todo: [`${fileWarning('release', 'setup')} Until then, it is only a comment there.`],
    });
  }
  const migratesAtStart = springMigrates(files) || migratesInCommand;
  const migration = migratesAtStart ? undefined : migrationIn(files, localPython(files));
  const value = releaseCommand ?? (migration && commandIn(folder, migration));
  if (value === undefined) {
    const finding = migratesAtStart
      ? 'It seems to create its tables when it starts.'
      : NO_MIGRATION;
    return proposalOf({ findings: [finding], settings: [UNKNOWN_SETUP] });
  }
  const comment = 'Creates the tables in the empty database. Add the rows that your requests need.';
  return proposalOf({
    findings: [`The setup is \`${value}\`.`],
    settings: [{ key: 'setup', value, comment }],
  });
};

const proposeRoles = (origin: string, processes: Framework['processes']): Proposal => {
  const entries = Object.entries(processes);
  const names = entries.map(([name]) => name);
  const comment = `The test starts two instances of each. ${names[0]} gets the requests, and must listen on $PORT.`;
  const value = Object.fromEntries(entries.slice(0, MOST_ROLES));
  const leftOutNote = `A test has at most ${MOST_ROLES} kinds of process, so it leaves out ${list(names.slice(MOST_ROLES))}.`;
  return proposalOf({
    findings: [
      `Found ${origin}, with the ${names.length === 1 ? 'process' : 'processes'} ${list(names)}.`,
      ...(names.length > MOST_ROLES ? [leftOutNote] : []),
    ],
    settings: [{ key: 'processes', value, comment }],
    todo: entries
      .filter(([, command]) => CHANGES_FILES.test(command))
      .map(([name]) => fileWarning(name, 'processes')),
  });
};

const otherApplications = ({ otherFolders }: Application): Proposal => {
  const finding = `There is also an application in ${list(otherFolders)}. To test that, run \`init\` in its folder.`;
  return proposalOf({ findings: otherFolders.length > 0 ? [finding] : [] });
};

/**
 * Undefined if the project has neither a Procfile nor the files of a known framework.
 * @throws UsageError if the Procfile cannot be read
 */
export const proposeProcesses = (project: ProjectFiles): Proposal | undefined => {
  const application = applicationIn(project);
  const servers = serversIn(application.files);
  const framework = frameworkIn(application.files, servers);
  // The commands of a Procfile run in the folder of that file.
  const folder = project.has('Procfile') ? '.' : application.folder;
  const files = project.within(folder);
  const procfile = files.has('Procfile') ? parseProcfile(files.read('Procfile')) : undefined;
  const commands = procfile?.processes ?? framework?.processes;
  if (commands === undefined) return undefined;
  const processes = Object.fromEntries(
    Object.entries(commands).map(([name, command]) => [name, processIn(folder, command)]),
  );
  const origin = procfile ? 'a Procfile' : (framework?.name ?? '');
  const schedulers = procfile?.schedulers ?? [];
  const releaseCommand = procfile?.release && commandIn(folder, procfile.release);
  const migratesInCommand = Object.values(commands).some((command) => migrates(command, files));
  const build = framework?.build && commandIn(application.folder, framework.build);
  const leftOutNote = `Left out ${list(schedulers)}, since two instances of a scheduler would enqueue each job twice.`;
  const proposals = [
    proposeRoles(folder === '.' ? origin : `${origin} in ${folder}`, processes),
    otherApplications(application),
    proposalOf({ findings: schedulers.length > 0 ? [leftOutNote] : [] }),
    proposeServers(servers),
    proposeAddresses(servers, framework),
    proposeProcessVariables(project, servers, framework?.env),
    ...(servers.sql || releaseCommand
      ? [proposeSetup(application, migratesInCommand, releaseCommand)]
      : []),
    proposalOf({ todo: build ? [`Build the application with \`${build}\`.`] : [] }),
  ];
  return {
    findings: proposals.flatMap(({ findings }) => findings),
    settings: proposals.flatMap(({ settings }) => settings),
    todo: proposals.flatMap(({ todo }) => todo),
    pageChanges: proposals.flatMap(({ pageChanges = [] }) => pageChanges),
  };
};
