/**
 * Reads `--data`, which adds a database server for an application's data, and works out which
 * servers `--on` and `--data` imply together.
 */

import { DATA_NODE, DATABASES, type Database } from '../model/data.ts';
import { UsageError } from '../model/errors.ts';
import { hasPlaceholder } from '../model/placeholder.ts';
import { databaseVariables } from '../servers/data-server.ts';

/** The value of `--on` for MariaDB. */
export const MYSQL = 'mysql';

const DATABASE_NAMES: Readonly<Record<string, Database>> = {
  postgresql: 'postgresql',
  postgres: 'postgresql',
  mysql: MYSQL,
  mariadb: MYSQL,
};

/**
 * Parses `--data`: the name of a known database, or a command that starts a server.
 * @throws UsageError
 */
export const dataServerIn = (text: string, earlier?: string): string => {
  if (earlier !== undefined) {
    throw new UsageError('--data is given twice', {
      hint: 'For several servers of your own, use --server or --stack.',
    });
  }
  const name = text.trim().toLowerCase();
  if (Object.hasOwn(DATABASE_NAMES, name)) return DATABASE_NAMES[name] as Database;
  if (hasPlaceholder(text, '{port}')) return text;
  throw new UsageError(`--data ${text}: neither a known database nor a command with {port}`, {
    hint: "Use postgresql, mysql, or a start command such as 'mongod --bind_ip {host} --port {port} --dbpath {folder}'.",
  });
};

/** The options that choose servers. */
interface ServerChoice {
  /** The built-in servers for the lock, such as `sentinel` or `postgresql-single`. */
  readonly on?: string;
  readonly data?: string;
  /** Where the servers run: `docker`, `local`, `external` (already running) or `auto`. */
  readonly infra?: string;
  /** `--server`: addresses or start commands, each with an optional `name=` in front. */
  readonly server?: readonly string[];
  /** `--stack`: the user's compose files, whose services run in Docker. */
  readonly servers?: readonly string[];
  /** `--own-redis`: the addresses of running Redis servers. */
  readonly nodes?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

const hasOwnServers = ({ server, servers, nodes }: ServerChoice): boolean =>
  Boolean(server ?? servers ?? nodes);

/**
 * MariaDB is not among the built-in servers, so `--on mysql` becomes the special `--server mysql`,
 * with variables such as DATABASE_URL. `{host}` and `{port}` are filled in when the server starts.
 */
const withMysqlAsServer = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on, data, ...rest } = flags;
  if (on !== MYSQL || hasOwnServers(flags)) return flags;
  return {
    ...rest,
    ...(data && { data }),
    server: [MYSQL],
    env: { ...databaseVariables(MYSQL, '{host}', '{port}'), ...flags.env },
  } as unknown as Flags;
};

/** Handles a `--data` that is a start command. Its server runs as a process of this machine. */
const withDataCommand = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on, data, ...rest } = flags;
  if (flags.infra === 'docker' || flags.servers) {
    throw new UsageError(
      '--data: a command starts its server on this machine, and the others are in Docker',
      { hint: 'Leave out --infra, or make it a service of --stack.' },
    );
  }
  // The lock has no server of its own, so the data's server becomes the only `--server`.
  if (on === undefined && !hasOwnServers(flags)) {
    return { ...rest, server: [`${DATA_NODE}=${data}`] } as unknown as Flags;
  }
  const isInfraUndecided = (flags.infra ?? 'auto') === 'auto';
  return withMysqlAsServer(isInfraUndecided ? { ...flags, infra: 'local' } : flags);
};

/** Handles a `--data` that names a known database. */
const withDatabase = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on, data, ...rest } = flags;
  const lockDatabase = DATABASES.find((name) => on?.startsWith(name));
  if (lockDatabase && lockDatabase !== data) {
    throw new UsageError(`--on ${on} and --data ${data} would both be DATABASE_URL`, {
      hint: 'Leave out one of them.',
    });
  }
  const hasOtherLockServer = hasOwnServers(flags) || (on !== undefined && !lockDatabase);
  if (hasOtherLockServer) return flags;
  // One database serves both the lock and the data, so `--data` is dropped in favour of `--on`.
  const defaultServers = data === MYSQL ? MYSQL : 'postgresql-single';
  return withMysqlAsServer({ ...rest, on: on ?? defaultServers } as Flags);
};

/**
 * Rewrites the options so that they name exactly the servers to start. If the data's server is the
 * only one, it holds the lock too: `--data postgresql` alone becomes `--on postgresql-single`.
 * @throws UsageError if the options contradict each other
 */
export const withImpliedServers = <Flags extends ServerChoice>(flags: Flags): Flags => {
  if (flags.data === undefined) return withMysqlAsServer(flags);
  const isKnownDatabase = DATABASES.some((name) => name === flags.data);
  return isKnownDatabase ? withDatabase(flags) : withDataCommand(flags);
};
