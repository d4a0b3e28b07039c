/**
 * `--infra external --own-redis …`: servers that the user already has. Nothing is written to them
 * before they were looked at and the user agrees.
 */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { type Source, serviceOptionsOf } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { list, plural } from '../../model/phrases.ts';
import { hasInvariant } from '../../model/service.ts';
import { clockFrom, type Millis, newOrigin } from '../../model/time.ts';
import { acceptsConnections } from '../../servers/kinds/other/knock.ts';
import { readRunningServers } from '../../servers/kinds/other/running-server.ts';
import { isServerCommand, readServerCommands } from '../../servers/kinds/other/server-command.ts';
import {
  type ExternalServer,
  readExternalServers,
} from '../../servers/kinds/redis/external/external-server.ts';
import {
  type InspectedServer,
  inspectServers,
} from '../../servers/kinds/redis/external/inspect.ts';
import { tryCommands } from '../../servers/kinds/redis/external/run-keys.ts';
import { readProject } from '../../servers/runtime/stack/project.ts';
import { untilAnswered } from '../../servers/until-answered.ts';
import { newProject } from '../../testbed/choose-mode.ts';
import {
  placeholderNamesIn,
  templatesOf,
  templateTextsOf,
} from '../../testbed/drivers/placeholders.ts';
import { checkNamesServer } from '../../testbed/placeholder-checks.ts';
import { serverNamesOf, type UsersServers } from '../../testbed/users-servers.ts';
import { MYSQL } from '../data-options.ts';
import { names } from '../options.ts';
import { flagOf } from '../renamed-options.ts';
import { type RunFlags, SERVER_OPTIONS, type ServerOption } from '../run-flags.ts';
import { stackFor } from './compose-servers.ts';

/**
 * An alternative to `--own-redis`: everyone on the machine can read passwords on a command line.
 */
const VARIABLE = 'REDLOCK_CHAOS_NODES';

type ServerFlags = Pick<RunFlags, 'infra' | ServerOption | 'yes' | 'env' | 'lock' | 'setup'>;

/**
 * The servers that the user named, if any.
 * @throws UsageError if they cannot be used, or an option is missing
 */
export const usersServersIn = (flags: ServerFlags, source?: Source): UsersServers | undefined => {
  const { infra, nodes, server, servers, yes, env = {}, lock = [], setup } = flags;
  const startsServers =
    source?.setup !== undefined
      ? infra !== 'external' &&
        (!servers || source.data !== undefined || hasInvariant(serviceOptionsOf(source)))
      : server?.some(isServerCommand);
  if ((setup ?? source?.setup) !== undefined && !startsServers) {
    throw new UsageError(
      '--setup prepares servers that a run starts for your own lock, and there are none',
      {
        hint: servers
          ? 'Make it a setup service of the compose file.'
          : "Use it with --on or --server 'COMMAND', or leave it out.",
      },
    );
  }
  const [one, another] = SERVER_OPTIONS.filter((option) => flags[option]);
  if (one && another) {
    throw new UsageError(`${flagOf(one)} and ${flagOf(another)} both name the servers`, {
      hint: 'Use --own-redis for Redis, --server for others, or --stack for a compose file.',
    });
  }
  const placeholders = (): string[] =>
    placeholderNamesIn(templateTextsOf(source, templatesOf(env, true)));
  const usersServers: UsersServers | undefined = servers
    ? { kind: 'compose', ...stackFor(readProject(servers), placeholders()) }
    : server &&
      readServerOption(
        server,
        infra,
        yes === true,
        source?.setup === undefined ? setup : undefined,
      );
  if (usersServers) {
    // A module gets the addresses as arguments.
    if (lock.length === 0) checkNamesServer(placeholders(), serverNamesOf(usersServers));
    return usersServers;
  }
  if (infra !== 'external') {
    if (nodes === undefined) return undefined;
    throw new UsageError(
      `--own-redis names servers of your own, and --infra ${infra} starts others`,
      { hint: 'Leave out --infra.' },
    );
  }
  const addresses = nodes ?? names(process.env[VARIABLE] ?? '');
  if (addresses.length === 0) {
    throw new UsageError('--infra external: no server is named', {
      hint: `Say --own-redis redis://host:port, or set ${VARIABLE}.`,
    });
  }
  process.title = 'redlock-chaos'; // in the place of the command line, with its passwords
  return { kind: 'external', servers: readExternalServers(addresses) };
};

const readServerOption = (
  server: readonly string[],
  infra: RunFlags['infra'],
  yes: boolean,
  setup: string | undefined,
): UsersServers => {
  if (server.join() === MYSQL) return { kind: MYSQL, servers: [{ name: MYSQL }] };
  if (!server.some(isServerCommand)) {
    return { kind: 'external', servers: readRunningServers(server, yes) };
  }
  if (infra === 'docker') {
    throw new UsageError(
      '--server: a command starts its server on this machine, and --infra docker in containers',
      {
        hint: 'Leave out --infra.',
      },
    );
  }
  return { kind: 'commands', servers: readServerCommands(server), setup };
};

const ANSWER_LIMIT: Millis = 5_000;

/**
 * For servers whose protocol is not known.
 * @throws InfrastructureError that names the one that accepts no connection
 */
export const checkAnswers = async (
  servers: readonly ExternalServer[],
  signal: AbortSignal,
): Promise<void> => {
  const check = ({ label, endpoint }: ExternalServer): Promise<void> =>
    untilAnswered(
      { name: label, answers: (_, late) => acceptsConnections(endpoint, late) },
      ANSWER_LIMIT,
      signal,
    );
  await Promise.all(servers.map(check));
};

export interface Agreement {
  /** The user has agreed in advance, with `--yes`. */
  readonly yes: boolean;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

const agree = async (
  servers: readonly InspectedServer[],
  { yes, signal }: Agreement,
): Promise<void> => {
  const serversWithData = servers.filter(({ keys }) => keys > 0);
  if (serversWithData.length === 0 || yes) return;
  const what = `there is other data on ${list(serversWithData.map(({ label, keys }) => `${label} (${plural(keys, 'key')})`))}`;
  const how = 'A run writes only keys that begin with redlock-chaos-, and removes them';
  const agreed = await yesOrNo(`${what}.\n${how}. Go on?`, signal);
  if (agreed === undefined) throw new UsageError(what, { hint: `${how}; say --yes to go on.` });
  if (!agreed) throw new UsageError('nothing was run, and nothing written');
};

/**
 * @throws UsageError for servers that cannot be used, or where the user does not agree;
 *   InfrastructureError for what does not answer or allow it
 */
export const agreeOnServers = async (
  externalServers: readonly ExternalServer[],
  agreement: Agreement,
): Promise<readonly ExternalServer[]> => {
  if (externalServers.some(({ other }) => other)) {
    await checkAnswers(externalServers, agreement.signal);
    return externalServers;
  }
  const servers = await inspectServers(externalServers, clockFrom(newOrigin()));
  for (const [index, { label, version, keys }] of servers.entries()) {
    agreement.say(`redis-${index + 1} is ${label}: Redis ${version}, ${plural(keys, 'key')}`);
  }
  await agree(servers, agreement);
  await tryCommands(servers, `${newProject()}:trial`);
  agreement.signal.throwIfAborted();
  return servers;
};

/** False for anything but yes; undefined where there is nobody to be asked. */
const yesOrNo = async (question: string, signal: AbortSignal): Promise<boolean | undefined> => {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return undefined;
  process.stderr.write(`${question} [y/N] `);
  // Without an output the terminal stays as it is: Ctrl-C is a signal, and what is typed is shown.
  const reader = createInterface({ input: process.stdin });
  try {
    const [line = ''] = await Promise.race([
      once(reader, 'line', { signal }),
      once(reader, 'close', { signal }),
    ]);
    return /^y(es)?$/i.test(String(line).trim());
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    reader.close();
  }
};
