/**
 * Plans the servers that a command of the user starts, such as
 * `--server 'nats-server -a {host} -p {port} -js -sd {folder}'`. It fills in the placeholders,
 * wraps each command in a shell script, and puts it into the cluster plan in the place of one of
 * our standalone Redis servers. It runs as a local process.
 *
 * The scripts are templates as in a compose file: the runtime fills in `${NAME}`, and a literal `$`
 * must be written as `$$`. (As the replacement of `replaceAll`, that is `'$$$$'`.)
 */
import { basename } from 'node:path';
import { UsageError } from '../../../model/errors.ts';
import {
  hasPlaceholder,
  placeholderNamesIn,
  withPlaceholders,
} from '../../../model/placeholder.ts';
import { replaceServers } from '../../replace-servers.ts';
import type { ClusterPlan, NodePlan } from '../../runtime/plan.ts';
import { lookForProgram } from '../../runtime/programs.ts';
import { namedServers } from './server-name.ts';
import { SETUP_NAME, SETUP_STATUS } from './setup.ts';

export interface ServerCommand {
  readonly name: string;
  /** The command as the user typed it. */
  readonly command: string;
}

/** Tells a command from an address, which has no blanks. */
export const isServerCommand = (text: string): boolean => /\s/.test(text.trim());

/**
 * Parses the values of `--server`, all of which must be commands.
 * @throws UsageError
 */
export const readServerCommands = (texts: readonly string[]): readonly ServerCommand[] =>
  namedServers(texts).map(({ name, value: command }) => {
    if (!isServerCommand(command)) {
      throw new UsageError(`--server ${command}: an address, beside a command`, {
        hint: 'Name addresses, or commands that start servers.',
      });
    }
    if (!hasPlaceholder(command, '{port}')) {
      throw new UsageError(`--server '${command}': nothing tells the server its port`, {
        hint: "Write {port} where the port belongs, and {host} for the address: --server 'nats-server -a {host} -p {port}'.",
      });
    }
    return { name, command };
  });

/** `{peer-port}` is this far above `{port}`. It is for servers that talk to each other. */
const PEER_PORT_OFFSET = 300;

/** In the compose file's templates, this is the address of the server's network namespace. */
const HOST = '${REDLOCK_CHAOS_ADDRESS}';
/** The value of `{folder}`, which lies in the server's working folder. */
const FOLDER = '${REDLOCK_CHAOS_FOLDER}/data';

/** Matches a line with several commands. A redirection such as `2>&1` does not count. */
const SEVERAL_COMMANDS = /[;|\n]|(?<![<>])&(?!>)/;
/** Matches the assignments of variables before a command, such as `DEBUG=1 `. */
const ASSIGNMENTS = /^(?:\w+=\S*\s+)*/;

/** Adds `exec` to a single command, so that the server replaces the shell and gets its signals. */
const withExec = (command: string): string =>
  SEVERAL_COMMANDS.test(command)
    ? command
    : command.replace(ASSIGNMENTS, (assignments) => `${assignments}exec `);

/** A `cd` to the current folder, since the command may have paths that are relative to it. */
const changeToCurrentFolder = (): string =>
  `cd '${process.cwd().replaceAll("'", "'\\''").replaceAll('$', '$$$$')}' && `;

/**
 * A server that root starts may drop its privileges, and must still be able to write its folder.
 */
const FOLDER_MODE = process.getuid?.() === 0 ? '1777' : '700';

/**
 * Shell code that keeps the data folder across restarts, as long as the marker file `kept` has
 * content. To simulate the loss of a disk, a fault empties that file, and the next start then
 * begins with an empty folder.
 */
const PREPARE_DATA_FOLDER = `[ -s kept ] || { rm -rf data; mkdir -m ${FOLDER_MODE} data; }; echo kept >kept; `;

/**
 * Whether a command uses `{announce}`, which gives a server the address of its link. The server
 * passes that on to all clients, so they must share one link.
 */
export const announcesLink = (command: string): boolean =>
  placeholderNamesIn([command]).some((name) => /^([a-z][a-z0-9-]*\.)?announce$/.test(name));

interface ServerPorts {
  readonly name: string;
  readonly port: number;
  /** The port of the link that all clients share. Undefined if each has its own. */
  readonly linkPort: number | undefined;
}

type Placeholder = readonly [name: string, value: string];

const placeholdersOf = (prefix: string, { port, linkPort }: ServerPorts): Placeholder[] => [
  [`${prefix}host`, HOST],
  [`${prefix}port`, String(port)],
  [`${prefix}peer-port`, String(port + PEER_PORT_OFFSET)],
  ...(linkPort === undefined ? [] : [[`${prefix}announce`, `${HOST}:${linkPort}`] as const]),
];

/** A placeholder without a server's name, such as `{port}`, refers to the server `own`. */
const fillPlaceholders = (
  command: string,
  own: ServerPorts,
  servers: readonly ServerPorts[],
): string => {
  const values = new Map<string, string>([
    ...servers.flatMap((server): Placeholder[] => [
      [server.name, `${HOST}:${server.port}`],
      ...placeholdersOf(`${server.name}.`, server),
    ]),
    ...placeholdersOf('', own),
    ['folder', FOLDER],
  ]);
  return withPlaceholders(command.split('$').join('$$'), (name) => values.get(name));
};

/** The user's shell, if it understands the lines that we put before their command. */
const shell = (): string =>
  [basename(process.env['SHELL'] ?? ''), 'bash'].find(
    (name) => ['bash', 'zsh'].includes(name) && lookForProgram(name),
  ) ?? 'sh';

/**
 * Plans a process that runs a shell script with the user's environment. It takes over the port and
 * the network namespace of the Redis that it replaces. If `userCommand` is `server`, its processes
 * may go on in the background, while a `task` ends with its shell.
 */
const scriptNodeOf = (
  name: string,
  script: string,
  place: NodePlan,
  userCommand: 'server' | 'task',
): NodePlan => {
  const variables = Object.entries(process.env).map(([variable, value = '']) => [
    variable,
    value.replaceAll('$', '$$$$'),
  ]);
  const environment = Object.fromEntries(variables);
  const service = {
    ...place.service,
    name,
    entrypoint: [shell(), '-c'],
    command: [script],
    environment,
    userCommand,
  };
  // `processControls` would preload our library for clock and disk faults into the user's program.
  return { ...place, name, role: 'other', processControls: false, service };
};

const serverScript = (command: string, own: ServerPorts, servers: readonly ServerPorts[]): string =>
  `${PREPARE_DATA_FOLDER}${changeToCurrentFolder()}${withExec(fillPlaceholders(command, own, servers))}`;

/** Plans a single server that has no links, under the name of `place`. */
export const commandNode = (command: string, place: NodePlan): NodePlan =>
  scriptNodeOf(
    place.name,
    serverScript(command, { ...place, linkPort: undefined }, []),
    place,
    'server',
  );

/**
 * Puts the servers into the plan, which must have at least as many standalone Redis servers as
 * there are commands. `setup` is the command of `--setup`.
 */
export const useServerCommands = (
  plan: ClusterPlan,
  commands: readonly ServerCommand[],
  setup?: string,
): ClusterPlan => {
  const { places, nodes, namespaces } = replaceServers(
    plan,
    commands.map(({ name }) => name),
  );
  const sharedLinks = namespaces
    .flatMap(({ links }) => links)
    .filter(({ from }) => from === 'contenders');
  const servers = commands.map(({ name, command }, index) => {
    const place = places[index] as NodePlan;
    return {
      name,
      command,
      place,
      port: place.port,
      linkPort: sharedLinks.find(({ to }) => to === name)?.port,
    };
  });
  const [first] = servers;
  if (!first) return plan;
  const serverNodes = servers.map((server) =>
    scriptNodeOf(
      server.name,
      serverScript(server.command, server, servers),
      server.place,
      'server',
    ),
  );
  // The script writes the exit code of the user's command to the file SETUP_STATUS.
  const setupScript =
    setup &&
    `mkdir -p data; (${changeToCurrentFolder()}${fillPlaceholders(setup, first, servers)}\n); echo $$? >${SETUP_STATUS}`;
  return {
    ...plan,
    namespaces,
    nodes: [...nodes, ...serverNodes],
    ...(setupScript && {
      setupCommand: scriptNodeOf(SETUP_NAME, setupScript, first.place, 'task'),
    }),
  };
};
