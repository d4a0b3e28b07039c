/**
 * Reads the options by which users name their own servers, instead of the built-in ones of `--on`:
 * - `--own-redis`: Redis servers that are already running.
 * - `--server`: a server of any kind, as an address or as a command that starts it.
 * - `--stack`: the services of a compose file.
 *
 * Running Redis servers may hold real data, so they are inspected first. If they have keys, nothing
 * is written until the user agrees.
 */

import { type Source, serviceOptionsOf } from '../../model/custom-lock.ts';
import { standaloneDatabaseIn } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { names } from '../../model/options/parsers.ts';
import { flagOf } from '../../model/options/table.ts';
import { list, plural } from '../../model/phrases.ts';
import { placeholderNamesIn } from '../../model/placeholder.ts';
import { rolesOf, runsInContainers } from '../../model/roles.ts';
import { checksData } from '../../model/service.ts';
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
import { templatesOf, templateTextsOf } from '../../testbed/drivers/placeholders.ts';
import { checkNamesServer } from '../../testbed/placeholder-checks.ts';
import { serverNamesOf, type UsersServers } from '../../testbed/users-servers.ts';
import { askYesOrNo } from '../ask-yes-or-no.ts';
import { type RunFlags, SERVER_OPTIONS, type ServerOption } from '../run-flags.ts';
import {
  applicationStackFor,
  checkOnFitsStack,
  serviceChoiceOf,
  stackFor,
} from './compose-servers.ts';

/**
 * An alternative to `--own-redis`, because everyone on the machine can read passwords on a command
 * line.
 */
const NODES_VARIABLE = 'REDLOCK_CHAOS_NODES';

type ServerFlags = Pick<RunFlags, 'infra' | 'on' | ServerOption | 'yes' | 'env' | 'lock' | 'setup'>;

/**
 * Whether a run starts any server that `--setup` could prepare. `source` has a `setup` if that
 * command must run with the lock's variables.
 */
const startsServersForSetup = (
  { infra, server, stack }: ServerFlags,
  source: Source | undefined,
): boolean => {
  // A setup that the source does not run can only prepare the servers of `--server 'COMMAND'`.
  if (source?.setup === undefined) return server?.some(isServerCommand) ?? false;
  if (infra === 'external') return false;
  // A compose file prepares its own servers. There, a setup is only for an application in
  // containers, or for the application's data.
  if (runsInContainers(source)) return true;
  return !stack || source.data !== undefined || checksData(serviceOptionsOf(source));
};

/**
 * @throws UsageError if `--setup` is empty or has nothing to prepare, or if two options name the
 *   servers
 */
const checkServerFlags = (flags: ServerFlags, source: Source | undefined): void => {
  if (flags.setup?.trim() === '') {
    throw new UsageError('--setup: it names no command', {
      hint: 'If it comes from a variable, check that the variable is set. To skip the setup of the configuration file, pass --setup true.',
    });
  }
  const hasSetup = (flags.setup ?? source?.setup) !== undefined;
  if (hasSetup && !startsServersForSetup(flags, source)) {
    if (flags.stack) {
      throw new UsageError(
        '--setup does not prepare the servers of --stack for the test of a lock',
        {
          hint: 'Make it a setup service of the compose file, or add --request or an invariant.',
        },
      );
    }
    throw new UsageError(
      '--setup prepares the servers that the test starts for your own program, and there are none',
      { hint: "Use it with --on or --server 'COMMAND', or leave it out." },
    );
  }
  const [first, second] = SERVER_OPTIONS.filter((option) => flags[option]);
  if (first && second) {
    throw new UsageError(`${flagOf(first)} and ${flagOf(second)} both name the servers`, {
      hint: 'Use --own-redis for Redis, --server for others, or --stack for a compose file.',
    });
  }
};

/**
 * The servers that the user named, or undefined if the built-in ones are used.
 * @throws UsageError if they cannot be used, or an option is missing
 */
export const usersServersIn = (flags: ServerFlags, source?: Source): UsersServers | undefined => {
  checkServerFlags(flags, source);
  const { infra, server, stack: composeFiles, yes, env = {}, lock = [], setup } = flags;
  const placeholders = (): string[] => {
    const hasOwnServers = true;
    return placeholderNamesIn(templateTextsOf(source, templatesOf(env, hasOwnServers)));
  };
  if (composeFiles && source && runsInContainers(source)) {
    const services = rolesOf(source).map(serviceChoiceOf);
    const stack = applicationStackFor(composeFiles, services, flags);
    checkOnFitsStack(stack, flags);
    return { kind: 'compose', ...stack };
  }
  let usersServers: UsersServers;
  if (composeFiles) {
    const stack = stackFor(readProject(composeFiles), placeholders());
    checkOnFitsStack(stack, flags);
    usersServers = { kind: 'compose', ...stack };
  } else if (server) {
    // If the source has the setup, it runs with the program's variables, and must not also run when
    // the servers start.
    const serverSetup = source?.setup === undefined ? setup : undefined;
    usersServers = readServerOption(server, infra, yes === true, serverSetup);
  } else {
    return ownRedisIn(flags);
  }
  // A module gets the addresses as arguments, and a database of ours has its usual variables.
  const needsPlaceholder = lock.length === 0 && usersServers.kind !== 'database';
  if (needsPlaceholder) checkNamesServer(placeholders(), serverNamesOf(usersServers));
  return usersServers;
};

/**
 * The Redis servers of `--own-redis` or of the environment variable, if any are to be used.
 * `withDefaults` has set `infra` to `external` for `--own-redis`, unless the user chose another
 * value.
 */
const ownRedisIn = ({ infra, ownRedis }: ServerFlags): UsersServers | undefined => {
  if (infra !== 'external') {
    if (ownRedis === undefined) return undefined;
    throw new UsageError(
      `--own-redis names servers of your own, and --infra ${infra} starts others`,
      { hint: 'Leave out --infra.' },
    );
  }
  const addresses = ownRedis ?? names(process.env[NODES_VARIABLE] ?? '');
  if (addresses.length === 0) {
    throw new UsageError('--infra external: no server is named', {
      hint: `Add --own-redis redis://host:port, or set ${NODES_VARIABLE}.`,
    });
  }
  // Hide the command line from `ps`, because it may contain passwords.
  process.title = 'redlock-chaos';
  return { kind: 'external', servers: readExternalServers(addresses) };
};

const readServerOption = (
  server: readonly string[],
  infra: RunFlags['infra'],
  yes: boolean,
  setup: string | undefined,
): UsersServers => {
  const database = standaloneDatabaseIn(server);
  if (database) return { kind: 'database', servers: [{ name: database }] };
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
 * Checks that each server accepts a TCP connection, which is all that we can check if its protocol
 * is unknown.
 * @throws InfrastructureError that names the server that accepts no connection
 */
export const checkAnswers = async (
  servers: readonly ExternalServer[],
  signal: AbortSignal,
): Promise<void> => {
  const check = ({ label, endpoint }: ExternalServer): Promise<void> => {
    const answers = (_: Millis, deadline: AbortSignal) => acceptsConnections(endpoint, deadline);
    return untilAnswered(label, { answers }, ANSWER_LIMIT, signal);
  };
  await Promise.all(servers.map(check));
};

export interface Agreement {
  /** The user has agreed in advance, with `--yes`. */
  readonly yes: boolean;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

const confirmIfServersHoldData = async (
  servers: readonly InspectedServer[],
  { yes, signal }: Agreement,
): Promise<void> => {
  const serversWithData = servers.filter(({ keys }) => keys > 0);
  if (serversWithData.length === 0 || yes) return;
  const warning = `there is other data on ${list(serversWithData.map(({ label, keys }) => `${label} (${plural(keys, 'key')})`))}`;
  const reassurance = 'A run writes only keys that begin with redlock-chaos-, and removes them';
  const agreed = await askYesOrNo(`${warning}.\n${reassurance}. Go on?`, signal);
  if (agreed === undefined) {
    throw new UsageError(warning, { hint: `${reassurance}; add --yes to go on.` });
  }
  if (!agreed) throw new UsageError('nothing was run, and nothing written');
};

/**
 * Checks the user's running servers before the first run, and asks for consent if they hold other
 * data.
 * @throws UsageError for servers that cannot be used, or where the user does not agree;
 *   InfrastructureError for a server that does not answer, or forbids a needed command
 */
export const agreeOnServers = async (
  externalServers: readonly ExternalServer[],
  agreement: Agreement,
): Promise<readonly ExternalServer[]> => {
  // `other` marks a server that is not Redis, whose data we cannot inspect.
  if (externalServers.some(({ other }) => other)) {
    await checkAnswers(externalServers, agreement.signal);
    return externalServers;
  }
  const servers = await inspectServers(externalServers, clockFrom(newOrigin()));
  for (const [index, { label, version, keys }] of servers.entries()) {
    agreement.say(`redis-${index + 1} is ${label}: Redis ${version}, ${plural(keys, 'key')}`);
  }
  await confirmIfServersHoldData(servers, agreement);
  // Check, on a key of our own, that each server permits the commands that a run needs.
  await tryCommands(servers, `${newProject()}:trial`);
  agreement.signal.throwIfAborted();
  return servers;
};
