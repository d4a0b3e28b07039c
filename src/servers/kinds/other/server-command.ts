/**
 * Servers that a command of the user starts: `--server 'nats-server -a {host} -p {port} -js -sd
 * {folder}'`. They run as local processes in the places of our own independent servers.
 */
import { basename } from 'node:path';
import { UsageError } from '../../../model/errors.ts';
import { replaceServers } from '../../replace-servers.ts';
import type { ClusterPlan, NodePlan } from '../../runtime/plan.ts';
import { lookForProgram } from '../../runtime/programs.ts';
import { namedServers } from './server-name.ts';
import { SETUP_NAME, SETUP_STATUS } from './setup.ts';

export interface ServerCommand {
  readonly name: string;
  /** As it was typed. */
  readonly command: string;
}

/** An address has no blanks. */
export const isServerCommand = (text: string): boolean => /\s/.test(text.trim());

/** @throws UsageError */
export const readServerCommands = (texts: readonly string[]): readonly ServerCommand[] =>
  namedServers(texts).map(({ name, value: command }) => {
    if (!isServerCommand(command)) {
      throw new UsageError(`--server ${command}: an address, beside a command`, {
        hint: 'Name addresses, or commands that start servers.',
      });
    }
    if (!command.includes('{port}')) {
      throw new UsageError(`--server '${command}': nothing tells the server its port`, {
        hint: "Write {port} where the port belongs, and {host} for the address: --server 'nats-server -a {host} -p {port}'.",
      });
    }
    return { name, command };
  });

/** For servers that talk to each other, on a second port. */
const PEER_PORTS = 300;

/** In the compose file's templates, this is the address of the server's network namespace. */
const HOST = '${REDLOCK_CHAOS_ADDRESS}';
/** In the server's working folder. */
const FOLDER = '${REDLOCK_CHAOS_FOLDER}/data';

const PLACEHOLDER = /\{([a-z][a-z0-9.-]*)\}|\$/g;

/** Several commands, and not just a redirection such as `2>&1`. */
const SEVERAL = /[;|\n]|(?<![<>])&(?!>)/;
const ASSIGNMENTS = /^(?:\w+=\S*\s+)*/;

/** Takes the place of the shell, so that a server that is asked to stop hears of it. */
const inPlaceOfShell = (command: string): string =>
  SEVERAL.test(command)
    ? command
    : command.replace(ASSIGNMENTS, (assignments) => `${assignments}exec `);

/** The command may name files by where it was typed. */
const here = (): string =>
  `cd '${process.cwd().replaceAll("'", "'\\''").replaceAll('$', '$$$$')}' && `;

/** Root's server may drop its privileges, and must still be able to write. */
const FOLDER_MODE = process.getuid?.() === 0 ? '1777' : '700';

/** The folder is emptied if `kept` is: see `delete-data.ts`. */
const EMPTIED = `[ -s kept ] || { rm -rf data; mkdir -m ${FOLDER_MODE} data; }; echo kept >kept; `;

/**
 * Whether a command gives a server the address of its link. The server passes that on to all
 * clients, so they share the link.
 */
export const announcesLink = (command: string): boolean =>
  /\{([a-z][a-z0-9-]*\.)?announce\}/.test(command);

interface ServerPorts {
  readonly name: string;
  readonly port: number;
  /** The port of the link that contenders share. Undefined if each has its own. */
  readonly linkPort: number | undefined;
}

type Placeholder = readonly [name: string, value: string];

const placeholdersOf = (prefix: string, { port, linkPort }: ServerPorts): Placeholder[] => [
  [`${prefix}host`, HOST],
  [`${prefix}port`, String(port)],
  [`${prefix}peer-port`, String(port + PEER_PORTS)],
  ...(linkPort === undefined ? [] : [[`${prefix}announce`, `${HOST}:${linkPort}`] as const]),
];

/** `own`: the server that a placeholder without a name refers to. */
const filledIn = (command: string, own: ServerPorts, servers: readonly ServerPorts[]): string => {
  const values = new Map<string, string>([
    ...servers.flatMap((one): Placeholder[] => [
      [one.name, `${HOST}:${one.port}`],
      ...placeholdersOf(`${one.name}.`, one),
    ]),
    ...placeholdersOf('', own),
    ['folder', FOLDER],
  ]);
  return command.replace(PLACEHOLDER, (found, wanted: string | undefined) =>
    wanted === undefined ? '$$' : (values.get(wanted) ?? found),
  );
};

/** The user's shell, if it understands the lines that we put before their command. */
const shell = (): string =>
  [basename(process.env['SHELL'] ?? ''), 'bash'].find(
    (name) => ['bash', 'zsh'].includes(name) && lookForProgram(name),
  ) ?? 'sh';

/** Runs a shell script in the place of one of our servers, with the user's environment. */
const nodeOf = (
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
  return { ...place, name, role: 'other', processControls: false, service };
};

const serverScript = (command: string, own: ServerPorts, servers: readonly ServerPorts[]): string =>
  `${EMPTIED}${here()}${inPlaceOfShell(filledIn(command, own, servers))}`;

/** A single server without links, under the name of its place. */
export const commandNode = (command: string, place: NodePlan): NodePlan =>
  nodeOf(place.name, serverScript(command, { ...place, linkPort: undefined }, []), place, 'server');

/**
 * The plan must have at least as many independent nodes as there are commands. `setup`: the command
 * of `--setup`.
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
  const started = servers.map((one) =>
    nodeOf(one.name, serverScript(one.command, one, servers), one.place, 'server'),
  );
  const setupScript =
    setup &&
    `mkdir -p data; (${here()}${filledIn(setup, first, servers)}\n); echo $$? >${SETUP_STATUS}`;
  return {
    ...plan,
    namespaces,
    nodes: [...nodes, ...started],
    ...(setupScript && { setupCommand: nodeOf(SETUP_NAME, setupScript, first.place, 'task') }),
  };
};
