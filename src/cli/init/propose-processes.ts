/**
 * Proposes a configuration for an application that runs as processes on the user's machine. The
 * commands come from its Procfile or its framework, and the servers from its dependencies and
 * its variables.
 */

import { posix } from 'node:path';
import { list } from '../../model/phrases.ts';
import { MOST_ROLES } from '../../model/roles.ts';
import { commandToCopyExample } from '../../servers/runtime/stack/env-files.ts';
import { WORKER_WORD } from '../../servers/runtime/stack/purposes.ts';
import { parseProcfile } from '../../testbed/procfile.ts';
import type { ProjectFiles } from '../../testbed/project-files.ts';
import { BLANK } from '../configuration/blanks.ts';
import { type Application, applicationIn, commandIn, processIn } from './application-folder.ts';
import { librariesIn, type Servers } from './dependencies.ts';
import { foreignAddressesIn } from './foreign-addresses.ts';
import type { Framework } from './framework.ts';
import { frameworkIn, localPython } from './frameworks.ts';
import { migrates, migrationIn, springMigrates } from './migrations.ts';
import { packagedDjangoIn, settingsFilesOf } from './packaged-django.ts';
import { rolesAmong } from './process-roles.ts';
import { NO_MIGRATION, type Proposal, UNKNOWN_SETUP } from './proposal.ts';
import { proposeAddresses } from './propose-addresses.ts';
import { failoverOf, proposeServers } from './propose-servers.ts';
import { proposeProcessVariables } from './propose-variables.ts';
import { variablesInCommand, withOwnPort, withTestServers } from './replace-addresses.ts';
import { proposeBlankProcess } from './unknown-framework.ts';
import { serversOfProject } from './variables/named-servers.ts';
import { overrideChanges } from './variables/overriding-files.ts';
import { type ProjectVariable, variablesOfProject } from './variables/project-variables.ts';

const proposalOf = (fields: Partial<Proposal>): Proposal => ({
  findings: [],
  settings: [],
  todo: [],
  ...fields,
});

/**
 * A Procfile is written for a machine that is thrown away. On the user's own, a step such as
 * `echo > .env` would destroy a file.
 */
const CHANGES_FILES = />(?!>?\s*(&|\/dev\/))|(^|[;&|]\s*)(rm|mv|cp|sed -i)\s/;

const fileWarning = (name: string, key: string): string =>
  `The command of ${name} changes files, and the test would run it in this folder. Check it under \`${key}\`.`;

/** In a plain chain of commands, a step that only empties a file can be left out. */
const withoutEmptying = (command: string): string =>
  command.replace(/(?<=^|&& )(?:echo(?: -n)?(?: ''| "")?|:|true) *> *[\w./-]+ *&& */g, '');

const proposeSetup = (
  { folder, files }: Application,
  framework: Framework | undefined,
  migratesInCommand: boolean,
  releaseCommand?: string,
) => {
  const foreign = foreignAddressesIn('release', releaseCommand ?? '');
  if (foreign) {
    const setup = { ...UNKNOWN_SETUP, value: foreign.shown, comment: foreign.reason };
    return proposalOf({ settings: [setup], todo: [foreign.reason] });
  }
  if (releaseCommand !== undefined && CHANGES_FILES.test(releaseCommand)) {
    return proposalOf({
      settings: [{ ...UNKNOWN_SETUP, value: releaseCommand }],
      todo: [`${fileWarning('release', 'setup')} Until then, it is only a comment there.`],
    });
  }
  const migratesAtStart = springMigrates(files) || migratesInCommand;
  const migration = migratesAtStart
    ? undefined
    : (framework?.migration ?? migrationIn(files, localPython(files)));
  const value = releaseCommand ?? (migration && commandIn(folder, migration));
  if (value === undefined) {
    const finding =
      migratesAtStart || framework?.migratesAtStart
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

const areWorkers = (names: readonly string[]): boolean =>
  names.length > 0 && names.every((name) => WORKER_WORD.test(name));

/**
 * A command with a foreign address becomes a comment. In place of the first there is a blank, since
 * the next process would otherwise get the requests.
 */
const processesSetting = (entries: readonly (readonly [string, string])[]) => {
  const roles = entries.map(([name, command]) => ({
    name,
    command,
    foreign: foreignAddressesIn(name, command),
  }));
  const value = roles.flatMap(({ name, command, foreign }, index) => {
    if (!foreign) return [[name, command]];
    return index === 0 ? [[name, BLANK]] : [];
  });
  const examples = roles.flatMap(({ name, foreign }) => (foreign ? [[name, foreign.shown]] : []));
  const reasons = roles.flatMap(({ foreign }) => foreign?.reason ?? []);
  const listener = areWorkers(roles.map(({ name }) => name))
    ? ''
    : ` ${roles[0]?.name} gets the requests, and must listen on $PORT.`;
  const comment = `The test starts two instances of each.${listener}`;
  return {
    setting: {
      key: 'processes',
      value: Object.fromEntries(value),
      exampleEntries: Object.fromEntries(examples),
      comment: [comment, ...reasons].join('\n'),
    },
    // If the first command is left blank, `init` already prints these reasons with that blank.
    todo: roles[0]?.foreign ? [] : reasons,
  };
};

const proposeRoles = (origin: string, processes: Framework['processes']): Proposal => {
  const entries = Object.entries(processes);
  const names = entries.map(([name]) => name);
  const { setting, todo } = processesSetting(entries.slice(0, MOST_ROLES));
  const leftOutNote = `A test has at most ${MOST_ROLES} kinds of process, so it leaves out ${list(names.slice(MOST_ROLES))}.`;
  return proposalOf({
    findings: [
      `Found ${origin}, with the ${names.length === 1 ? 'process' : 'processes'} ${list(names)}.`,
      ...(names.length > MOST_ROLES ? [leftOutNote] : []),
    ],
    settings: [setting],
    todo: [
      ...todo,
      ...entries
        .filter(([, command]) => CHANGES_FILES.test(command))
        .map(([name]) => fileWarning(name, 'processes')),
    ],
  });
};

/** As in `SHOP_WORKER_MODE` or `RUN_WORKER`, with which one command starts either kind of process. */
const WORKER_SWITCH =
  /(^|_)(WORKER_(MODE|ONLY)|(IS|RUN|START|ENABLE)_WORKERS?|PROCESS_(TYPE|ROLE))$/;

/** Only the project knows the values of such a variable, so the worker is left to the user. */
const proposeSwitchedWorker = (
  names: readonly string[],
  variables: readonly ProjectVariable[],
): Proposal => {
  const found = variables.find(({ name }) => WORKER_SWITCH.test(name));
  if (!found || names.some((name) => WORKER_WORD.test(name))) return proposalOf({});
  const { name, file } = found;
  return proposalOf({
    todo: [
      `${file} names ${name}. If your production runs a worker with it, add \`worker: ${name}=VALUE COMMAND\` under \`processes\`.`,
    ],
  });
};

const proposeBuild = (
  folder: string,
  commands: readonly string[],
  { build, compile }: Partial<Framework> = {},
): Proposal => {
  if (build)
    return proposalOf({ todo: [`Build the application with \`${commandIn(folder, build)}\`.`] });
  if (compile === undefined) return proposalOf({});
  const comment = 'Runs once before each test, and all instances start what it has built.';
  // A Procfile may expect its programs elsewhere, or use `go run`.
  const isExample = !commands.some((command) => command.includes('bin/'));
  const step =
    'Under `build`, let the test build your programs once, and name them in `processes`.';
  return proposalOf({
    settings: [{ key: 'build', value: commandIn(folder, compile), comment, isExample }],
    todo: isExample ? [step] : [],
  });
};

/** A name that may choose a server, but does not show what form its value has. */
const SERVER_CHOICE = /(^|_)((DB|DATABASE)_(TYPE|ENGINE|BACKEND)|REDIS|CELERY_(BROKER|BACKEND))$/;

/** The user did not write an installed package, and may not know these variables. */
const proposeUnsetVariables = (variables: readonly ProjectVariable[], env: object): Proposal => {
  const names = variables
    .map(({ name }) => name)
    .filter((name) => SERVER_CHOICE.test(name) && !(name in env));
  const step = `The package also reads ${list(names)}, whose values \`init\` cannot know. Unless your settings lead to the test's servers, set them under \`env\` as its manual says. The test's Redis is "redis://{server}".`;
  return proposalOf({ todo: names.length > 0 ? [step] : [] });
};

const otherApplications = ({ otherFolders }: Application): Proposal => {
  const finding = `There is also an application in ${list(otherFolders)}. To test that, run \`init\` in its folder.`;
  return proposalOf({ findings: otherFolders.length > 0 ? [finding] : [] });
};

const proposeEnvFile = (
  folder: string,
  commands: readonly string[],
  names: readonly string[],
): Proposal => {
  const copy = commandToCopyExample(posix.join(folder, '.env'));
  return proposalOf({
    todo: [
      ...(copy ? [`If your application needs a .env, make it with ${copy}.`] : []),
      ...overrideChanges(commands, ['DATABASE_URL', 'REDIS_URL', 'PORT', ...names]),
    ],
  });
};

const redirectedNote = (commands: Framework['processes'], servers: Servers): string[] => {
  const names = Object.entries(commands)
    .filter(([, command]) => withTestServers(command, servers) !== command)
    .map(([name]) => name);
  const note = `In the command of ${list(names)}, the test's server takes the place of your own.`;
  return names.length > 0 ? [note] : [];
};

const readProject = (project: ProjectFiles) => {
  const application = applicationIn(project);
  const packaged = packagedDjangoIn(application.files);
  const packageVariables = packaged
    ? variablesOfProject(settingsFilesOf(application.files, packaged))
    : [];
  const ownVariables = variablesOfProject(project);
  const projectVariables = [
    ...ownVariables,
    ...packageVariables.filter(({ name }) => !ownVariables.some((own) => own.name === name)),
  ];
  // The commands of a Procfile run in the folder of that file.
  const folder = project.has('Procfile') ? '.' : application.folder;
  const files = project.within(folder);
  const procfile = files.has('Procfile') ? parseProcfile(files.read('Procfile')) : undefined;
  const ofProcfile = [...Object.values(procfile?.processes ?? {}), procfile?.release ?? ''];
  const servers = serversOfProject(
    [...librariesIn(application.files), ...(packaged?.libraries ?? [])],
    [...projectVariables, ...ofProcfile.flatMap(variablesInCommand)],
    project,
  );
  const framework = frameworkIn(application.files, servers);
  return {
    application,
    packageVariables,
    projectVariables,
    servers,
    framework,
    folder,
    files,
    procfile,
  };
};

export const hasKnownCommands = (project: ProjectFiles): boolean => {
  const { procfile, framework } = readProject(project);
  return (procfile ?? framework) !== undefined;
};

/** @throws UsageError if the Procfile cannot be read */
export const proposeProcesses = (project: ProjectFiles): Proposal => {
  const {
    application,
    packageVariables,
    projectVariables,
    servers,
    framework,
    folder,
    files,
    procfile,
  } = readProject(project);
  const roles = rolesAmong((procfile ?? framework)?.processes ?? {}, folder);
  const commands = roles.processes;
  const processes = Object.fromEntries(
    Object.entries(commands).map(([name, command]) => [
      name,
      processIn(folder, withOwnPort(withTestServers(command, servers))),
    ]),
  );
  const origin = procfile ? 'a Procfile' : framework?.name;
  const release = procfile?.release && withoutEmptying(procfile.release);
  const releaseCommand = release && commandIn(folder, withTestServers(release, servers));
  const migratesInCommand = Object.values(commands).some((command) => migrates(command, files));
  // A Procfile replaces the commands of the framework, and so what it says about those.
  const { findings = [], todo = [] } = (procfile ? undefined : framework) ?? {};
  const variables = proposeProcessVariables(projectVariables, servers, framework?.env);
  const setup =
    servers.sql || releaseCommand
      ? proposeSetup(application, framework, migratesInCommand, releaseCommand)
      : proposalOf({});
  const allCommands = [
    ...Object.values(processes),
    ...setup.settings.map(({ value }) => `${value}`),
  ];
  const proposals: Proposal[] = [
    origin === undefined
      ? proposeBlankProcess(folder, files)
      : proposeRoles(folder === '.' ? origin : `${origin} in ${folder}`, processes),
    proposalOf({ findings, todo }),
    proposeBuild(application.folder, Object.values(commands), framework),
    proposeSwitchedWorker(Object.keys(processes), projectVariables),
    otherApplications(application),
    proposalOf({
      findings: [
        ...roles.findings,
        ...redirectedNote({ ...commands, release: release ?? '' }, servers),
      ],
    }),
    proposeServers(servers),
    proposeAddresses(servers, framework, variables.serverVariables),
    variables,
    proposeUnsetVariables(packageVariables, variables.env),
    setup,
    proposeEnvFile(application.folder, allCommands, Object.keys(variables.env)),
  ];
  return {
    findings: proposals.flatMap(({ findings }) => findings),
    settings: proposals.flatMap(({ settings }) => settings),
    todo: proposals.flatMap(({ todo }) => todo),
    pageChanges: proposals.flatMap(({ pageChanges = [] }) => pageChanges),
    failover: failoverOf(servers),
    isOnlyWorker: areWorkers(Object.keys(processes)),
    unrestorable: proposals.flatMap(({ unrestorable = [] }) => unrestorable),
  };
};
