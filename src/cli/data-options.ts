/** The options for an application's data, and the servers that they imply. */

import type { Command } from 'commander';
import { DATA_NODE, DATABASES, type Database } from '../model/data.ts';
import { UsageError } from '../model/errors.ts';
import { databaseVariables } from '../servers/data-server.ts';
import { offering, repeated, settleTime } from './options.ts';

/** The value of `--on` for MariaDB. */
export const MYSQL = 'mysql';

const DATABASE_NAMES: Readonly<Record<string, Database>> = {
  postgresql: 'postgresql',
  postgres: 'postgresql',
  mysql: MYSQL,
  mariadb: MYSQL,
};

/** @throws UsageError */
export const dataServerIn = (text: string, earlier?: string): string => {
  if (earlier !== undefined) {
    throw new UsageError('--data is given twice', {
      hint: 'For several servers of your own, use --server or --stack.',
    });
  }
  const name = text.trim().toLowerCase();
  if (Object.hasOwn(DATABASE_NAMES, name)) return DATABASE_NAMES[name] as Database;
  if (text.includes('{port}')) return text;
  throw new UsageError(`--data ${text}: neither a known database nor a command with {port}`, {
    hint: "Use postgresql, mysql, or a start command such as 'mongod --bind_ip {host} --port {port} --dbpath {folder}'.",
  });
};

export const addDataOption = (command: Command): Command =>
  command.option(
    '--data <database>',
    'a server for its data, as DATABASE_URL or {data}: postgresql, mysql, or a start command',
    offering(DATABASES, dataServerIn),
  );

export const addDataOptions = (command: Command): Command =>
  addDataOption(command.optionsGroup("An application's data:"))
    .option(
      '--verify-sql <query>',
      'an invariant: a query that returns true while the data is right; may be repeated',
      repeated,
    )
    .option(
      '--verify <command>',
      'an invariant: a shell command that exits with 0 while the data is right; may be repeated',
      repeated,
    )
    .option(
      '--settle <time>',
      'how long a false invariant may take to come true; default: 3s',
      settleTime,
    );

interface ServerChoice {
  readonly on?: string;
  readonly data?: string;
  readonly infra?: string;
  readonly server?: readonly string[];
  readonly servers?: readonly string[];
  readonly nodes?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * A database without other servers holds the lock too. MariaDB stands in the place of a user's
 * server.
 * @throws UsageError
 */
export const withImpliedServers = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on, data, ...rest } = flags;
  const hasOwnServers = Boolean(flags.server ?? flags.servers ?? flags.nodes);
  const isDatabase = DATABASES.some((name) => name === data);
  const database = DATABASES.find((name) => on?.startsWith(name));
  if (isDatabase && database && database !== data) {
    throw new UsageError(`--on ${on} and --data ${data} would both be DATABASE_URL`, {
      hint: 'Leave out one of them.',
    });
  }
  if (data !== undefined && !isDatabase) {
    if (flags.infra === 'docker' || flags.servers) {
      throw new UsageError(
        '--data: a command starts its server on this machine, and the others are in Docker',
        {
          hint: 'Leave out --infra, or make it a service of --stack.',
        },
      );
    }
    if (on === undefined && !hasOwnServers) {
      return { ...rest, server: [`${DATA_NODE}=${data}`] } as unknown as Flags;
    }
    if ((flags.infra ?? 'auto') === 'auto') return withImpliedServers({ ...flags, infra: 'local' });
  }
  if (hasOwnServers) return flags;
  if (isDatabase && (on === undefined || database)) {
    return withImpliedServers({
      ...rest,
      on: on ?? (data === MYSQL ? MYSQL : 'postgresql-single'),
    } as Flags);
  }
  if (on !== MYSQL) return flags;
  return {
    ...rest,
    ...(data && { data }),
    server: [MYSQL],
    env: { ...databaseVariables(MYSQL, '{host}', '{port}'), ...flags.env },
  } as unknown as Flags;
};
