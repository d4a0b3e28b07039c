/**
 * Looks for the addresses of SQL databases in the settings of the user's project. That is a guess,
 * since it cannot know which settings the application loads. It serves to warn in `init`, to ask
 * where no guard can run, and to name the file behind a connection that the guard has stopped.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { basename, join } from 'node:path';
import { filesInFolder } from '../project-files.ts';
import { addressInWords, type DatabaseAddress } from './database-address.ts';
import { addressAt, databaseUrlsIn, usualPortOf } from './database-urls.ts';

export interface ProjectDatabase {
  readonly address: DatabaseAddress;
  /** The file that names it. A SQLite file stands for itself. */
  readonly file: string;
  readonly isSqlite?: boolean;
}

const DEPTH = 5;
const MOST_FILES = 3_000;
const SETTINGS_FILE =
  /^(\.env.*|Makefile|Procfile.*|Rakefile)$|\.(env|py|[cm]?[jt]s|rb|go|java|kt|cs|php|exs?|rs|sh|prisma|ya?ml|toml|json|ini|cfg|conf|xml|properties)$/;
/** Templates and tests, and files whose addresses are those of other machines' networks. */
const UNUSED_FILE =
  /example|sample|template|\.dist$|[._-](test|spec)\.|^test_|compose|-lock\.|^redlock-chaos\.|^\.gitlab-ci/i;
const SQLITE_FILE = /\.(sqlite3?|db3?)$/i;

/** As in `adapter: postgresql`, `'ENGINE': 'django.db.backends.mysql'` or `DB_CONNECTION=pgsql`. */
const ENGINE =
  /(?:adapter|engine|client|dialect|type|driver|db_connection)["']?\s*(?:=>|[:=]).*?\b(postgres(?:ql)?|postgis|pgsql|pg|mysql2?|mariadb|trilogy|mssql)(?:_psycopg2)?\b/i;
/** The settings of one database stand within this many lines of its engine. */
const BLOCK_REACH = 14;
/** Both count characters. */
const LONGEST_LINE = 2_000;
const ARGUMENT_REACH = 300;
/** sudo drops the variables that lead such a client to the test's server. */
const CLIENT_UNDER_SUDO = /\bsudo\b.*\b(psql|createdb|dropdb|pg_restore|mysql|mariadb)\b/g;

/** `${DB_HOST:localhost}` becomes `localhost`, since the test sets few such variables. */
const withDefaults = (text: string): string => text.replace(/\$\{[\w.]+:-?([^}]*)\}/g, '$1');

/**
 * Leaves out comments, and the long lines of minified code, on which the patterns would be slow.
 */
const writtenLinesOf = (text: string): string =>
  text
    .split('\n')
    .map((line) => (line.length > LONGEST_LINE || /^\s*(#|\/\/|\*)/.test(line) ? '' : line))
    .join('\n');

/**
 * The literal in a value, such as `localhost` in `os.getenv('DB_HOST', 'localhost')`. Undefined if
 * the value is only a variable.
 */
const literalIn = (value: string): string | undefined => {
  const [, plain] = /^([\w./-]+)\s*,?\s*(?:#.*)?$/.exec(value) ?? [];
  if (plain !== undefined) return /^(process\.env|env|config)\./.test(plain) ? undefined : plain;
  const literals = [...value.matchAll(/["']([\w./-]+)["']|\b(\d{2,5})\b/g)];
  return literals
    .map(([, text, number]) => text ?? number ?? '')
    .findLast((literal) => !/^[A-Z][A-Z\d_]+$/.test(literal));
};

/** In code, a word without quotes is a variable. */
const quotedIn = (value: string): string | undefined =>
  /["'][\w./-]+["']|^localhost\s*$/.test(value) ? literalIn(value) : undefined;

/** The first value of a key that is written out. */
const valueIn = (lines: readonly string[], key: string, read = literalIn): string | undefined => {
  const setting = new RegExp(`(?:^|[\\s{,"'])(?:${key})["']?\\s*(?:=>|[:=])\\s*(.+)`, 'i');
  return lines
    .map((line) => setting.exec(line)?.[1]?.replace(/,\s*["']?\w+["']?\s*:.*|\s*\}.*/, '') ?? '')
    .map(read)
    .find((literal) => literal !== undefined);
};

/** Settings with a key for each part, as Django, Rails, Knex and Laravel have them. */
const inBlocks = (text: string): DatabaseAddress[] => {
  const lines = text.split('\n');
  const engines = lines.flatMap((line, at) => {
    const port = usualPortOf(ENGINE.exec(line)?.[1] ?? '');
    return port === undefined ? [] : [{ at, port }];
  });
  return engines.flatMap(({ at, port }, index) => {
    const end = Math.min(at + BLOCK_REACH, engines[index + 1]?.at ?? lines.length);
    const block = lines.slice(at, end);
    const host = valueIn(block, '(?:db_)?(?:host|socket)');
    if (host === undefined && !valueIn(block, '(?:db_)?(?:database|name)')) return [];
    return [addressAt(host ?? 'localhost', Number(valueIn(block, '(?:db_)?port')) || port)];
  });
};

/** Variables such as `POSTGRES_HOST` and `POSTGRES_PORT`, which name no engine beside them. */
const inVariables = (text: string): DatabaseAddress[] =>
  [...text.matchAll(/^(?:export )?(DB_|DATABASE_|PG|POSTGRES_|MYSQL_)HOST=["']?([\w./-]+)/gm)].map(
    ([, prefix = '', host = '']) => {
      const [, port] = new RegExp(`^(?:export )?${prefix}PORT=["']?(\\d+)`, 'm').exec(text) ?? [];
      return addressAt(
        host,
        port === undefined ? usualPortOf(prefix.replace('_', '')) : Number(port),
      );
    },
  );

/**
 * The arguments of a driver, as in `connect(host="localhost", dbname="shop")`, or the keys of an
 * object. Only the name of a database tells them from those of another server.
 */
const inArguments = (text: string): DatabaseAddress[] =>
  [...text.matchAll(/\b(?:dbname|database)["']?\s*(?:=>|[:=])/gi)].flatMap(({ index }) => {
    const before = text
      .slice(Math.max(0, index - ARGUMENT_REACH), index)
      .split(/\n\s*\n|\{/)
      .at(-1);
    const [after] = text.slice(index, index + ARGUMENT_REACH).split(/\n\s*\n|\}/);
    const lines = `${before}${after}`.split(/\n|[(,](?=\s*["']?\w+["']?\s*[:=])/);
    const host = valueIn(lines, 'host|unix_socket|socketPath', quotedIn);
    const port = Number(valueIn(lines, 'port')) || undefined;
    return host === undefined && port === undefined ? [] : [addressAt(host ?? 'localhost', port)];
  });

/** A connection string of libpq or of .NET, and that of Go's driver for MySQL. */
const inStrings = (text: string): DatabaseAddress[] => [
  ...[
    ...text.matchAll(
      /["'`](\w+=[^"'`\n]*\b(?:dbname|Database)=[^"'`\n]*|(?:dbname|Database)=[^"'`\n]*)/g,
    ),
  ].flatMap(([, line = '']) => {
    const [, host] = /\b(?:host|server)=([\w./-]+)/i.exec(line) ?? [];
    const [, port] = /\bport=(\d+)/i.exec(line) ?? [];
    return host === undefined
      ? []
      : [addressAt(host, port === undefined ? undefined : Number(port))];
  }),
  ...[...text.matchAll(/@tcp\(([\w.-]+):(\d+)\)/g)].map(([, host = '', port]) =>
    addressAt(host, Number(port)),
  ),
];

/** The databases that one file or command names. */
export const databasesInSettings = (settings: string): DatabaseAddress[] => {
  const text = withDefaults(writtenLinesOf(settings));
  const blocks = inBlocks(text);
  const underSudo = [...text.matchAll(CLIENT_UNDER_SUDO)].map(([, client = '']) =>
    addressAt('localhost', usualPortOf(client.startsWith('m') ? 'mysql' : 'postgresql')),
  );
  return [
    ...databaseUrlsIn(text),
    ...(blocks.length > 0 ? blocks : [...inVariables(text), ...inArguments(text)]),
    ...inStrings(text),
    ...underSudo,
  ];
};

const hasSqliteHeader = (path: string): boolean => {
  const head = Buffer.alloc(15);
  try {
    const file = openSync(path, 'r');
    readSync(file, head);
    closeSync(file);
  } catch {} // `head` stays empty
  return head.toString('latin1') === 'SQLite format 3';
};

/** An address comes once for each place that names it. */
export const mentionsOfDatabases = (folder = '.'): ProjectDatabase[] => {
  const files = filesInFolder(folder);
  const paths = files.list(DEPTH).filter((path) => !UNUSED_FILE.test(basename(path)));
  return [
    ...paths
      .filter((path) => SETTINGS_FILE.test(basename(path)))
      .slice(0, MOST_FILES)
      .flatMap((file) =>
        databasesInSettings(files.read(file)).map((address) => ({ address, file })),
      ),
    ...paths
      .filter((path) => SQLITE_FILE.test(path) && hasSqliteHeader(join(folder, path)))
      .map((path) => ({ address: { path }, file: path, isSqlite: true })),
  ];
};

/** Each address once, with the first file that names it. */
export const projectDatabases = (folder = '.'): ProjectDatabase[] => {
  const found = mentionsOfDatabases(folder);
  const words = found.map(({ address }) => addressInWords(address));
  return found.filter((_, index) => words.indexOf(words[index] ?? '') === index);
};

/** Such as `localhost:5432 (knexfile.js)`. */
export const projectDatabaseInWords = ({ address, file, isSqlite }: ProjectDatabase): string =>
  isSqlite ? `the SQLite file ${file}` : `${addressInWords(address)} (${file})`;
