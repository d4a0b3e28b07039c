/**
 * Finds the databases that the user has passed to the test, in a command or with `--env`. The test
 * takes those for intended, and lets the application use them.
 */

import { existsSync } from 'node:fs';
import { keywordAddressIn } from '../../servers/addresses.ts';
import { type DatabaseAddress, isLocalhost, REDIS_PORT } from './address.ts';
import { addressAt, databaseUrlsIn, hostAddressIn, redisUrlsIn } from './database-urls.ts';

export interface PassedSettings {
  /** Commands, the values of variables, and the files that variables name. */
  readonly texts: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /**
   * The test has a database of its own. `DB_HOST=localhost` without a port is then probably meant
   * for that one.
   */
  readonly hasDatabase: boolean;
  /** The same for Redis and `REDIS_HOST=localhost`. */
  readonly hasRedis: boolean;
}

/** Both are as the user wrote them, so either may be a placeholder. */
interface HostAndPort {
  readonly host: string | undefined;
  readonly port: string | undefined;
  /** Whether the name of its variable or its client says that the server is a Redis. */
  readonly isRedis?: boolean;
}

const HOST_WITH_PORT = /(?<![\w.{}$-])(\[[\da-f:]+\]|[\w.-]+):(\d{2,5})\b/gi;
const DATABASE_CLIENT =
  /\b(psql|pg_\w+|pgbench|(create|drop)db|mysql\w*|mariadb[\w-]*|mongo(sh|import|restore)?|(redis|valkey)-cli)\s/;
const REDIS_NAME = /redis|valkey/i;
const DATABASE_VARIABLE = /(^|_)(db|pg)|db(_|$)|database|postgres|mysql|maria|mongo|sql/i;

/** As in `psql -h db -p 5433`. MySQL's clients take `-P` for the port, and `-p` for a password. */
const inOptions = (command: string): HostAndPort | undefined => {
  const [, client] = DATABASE_CLIENT.exec(command) ?? [];
  if (client === undefined) return undefined;
  const settingOf = (short: string, long: string): string | undefined =>
    new RegExp(`\\s(?:-${short}\\s*|--${long}[=\\s]\\s*)["']?([^\\s"']+)`).exec(command)?.[1];
  return {
    host: settingOf('h', 'host'),
    port: settingOf(client.startsWith('m') ? 'P' : 'p', 'port'),
    isRedis: REDIS_NAME.test(client),
  };
};

/** Other settings have a host and a port too, so a database or a user must stand beside them. */
const inKeywords = (text: string): HostAndPort[] => {
  const { hosts = [], database, username } = keywordAddressIn(text) ?? {};
  if (database === undefined && username === undefined) return [];
  return hosts
    .filter(({ port }) => port !== 'unknown')
    .map(({ name, port }) => ({
      host: name || undefined,
      port: port === 'usual' ? undefined : String(port),
    }));
};

/** As in `{"host": "db", "port": 5433}`, or the same on two lines of YAML. */
const inObjects = (text: string): HostAndPort[] =>
  [...text.matchAll(/\bhost["']?:\s*["']?([\w.-]+)["']?[\s,]+["']?port["']?:\s*["']?(\d+)/g)].map(
    ([, host, port]) => ({ host, port }),
  );

/**
 * As in `REPORTS_DB_HOST=db` with `REPORTS_DB_PORT=5433`. A host without a port counts only if the
 * variable's name suggests a database.
 */
const inVariables = (variables: PassedSettings['variables']): HostAndPort[] => {
  const prefixes = Object.keys(variables).flatMap(
    (name) => /^(.+?)(?:HOST|(?:TCP_)?PORT)$/i.exec(name)?.[1] ?? [],
  );
  const settingOf = (prefix: string, end: RegExp): string | undefined =>
    Object.entries(variables).find(
      ([name]) => name.startsWith(prefix) && end.test(name.slice(prefix.length)),
    )?.[1];
  return [...new Set(prefixes)]
    .map((prefix) => ({
      prefix,
      host: settingOf(prefix, /^HOST$/i),
      port: settingOf(prefix, /^(TCP_)?PORT$/i),
      isRedis: REDIS_NAME.test(prefix),
    }))
    .filter(
      ({ prefix, port, isRedis }) =>
        port !== undefined || isRedis || DATABASE_VARIABLE.test(prefix),
    );
};

/** The variables that a command sets, as in `PGPORT=5433 psql`, or that the lines of a file set. */
const assignmentsIn = (text: string): PassedSettings['variables'] =>
  Object.fromEntries(
    [...text.matchAll(/(?<![\w-])([A-Z]\w*)=["']?([^\s"']+)/g)].map(([, name, value]) => [
      name,
      value,
    ]),
  );

const addressOf = (
  { host, port, isRedis }: HostAndPort,
  { hasDatabase, hasRedis }: PassedSettings,
): DatabaseAddress[] => {
  const hasPlaceholderOrVariable = /[{$]/.test(`${host}${port}`);
  if (hasPlaceholderOrVariable || (host === undefined && port === undefined)) return [];
  if (port !== undefined) return [addressAt(host ?? 'localhost', Number(port))];
  const isLocal = host === undefined || isLocalhost(host);
  if (isRedis) return isLocal && hasRedis ? [] : [addressAt(host ?? '', REDIS_PORT)];
  return isLocal && hasDatabase ? [] : [addressAt(host ?? '', undefined)];
};

/**
 * The existing paths with an extension in a text, each of which may be a socket or a SQLite file. A
 * plain folder does not count, since `/tmp` is named for many reasons.
 */
const filesIn = (text: string): DatabaseAddress[] =>
  text
    .split(/[\s"'=()?;]+/)
    .map((word) => word.replace(/^(jdbc:)?(sqlite[\w+]*|file|unix|redis\+\w+):(\/\/)?/, ''))
    // Each path is also tried without its first slash, since SQLAlchemy's `sqlite:///shop.db` is a
    // relative path.
    .flatMap((path) => [path, path.replace(/^\//, '')])
    .filter((path) => /\.(\w+|s\.PGSQL\.\d+)$/.test(path) && existsSync(path))
    .map((path) => ({ path }));

export const passedDatabases = (settings: PassedSettings): DatabaseAddress[] => {
  const { texts, variables } = settings;
  const commands = texts.flatMap((text) => text.split(/\n|&&|\|\|?|;\s/));
  const pairs = [
    ...[variables, ...texts.map(assignmentsIn)].flatMap(inVariables),
    ...texts.flatMap(inObjects),
    ...commands.flatMap((command) => [inOptions(command) ?? [], inKeywords(command)].flat()),
  ];
  return [
    ...pairs.flatMap((pair) => addressOf(pair, settings)),
    ...texts.flatMap((text) => [
      ...databaseUrlsIn(text),
      ...redisUrlsIn(text),
      ...[...text.matchAll(HOST_WITH_PORT)].flatMap(([address]) => hostAddressIn(address) ?? []),
      ...filesIn(text),
    ]),
  ];
};

/**
 * Reads a value of `--allow-database`. A word such as `shop.db` may be a host or a file, so both
 * are allowed. A number is a port on localhost.
 */
export const allowedDatabasesIn = (text: string): DatabaseAddress[] => [
  { path: text },
  // A host without a port stands for the usual ports of the databases, and for that of Redis.
  ...[undefined, REDIS_PORT].flatMap(
    (port) => hostAddressIn(/^\d+$/.test(text) ? `:${text}` : text, port) ?? [],
  ),
];
