/**
 * Finds the addresses of databases in the text of a settings file or a command. The text may be
 * in any language, so it is not parsed. Each function `in…` matches one common way to write an
 * address.
 */

import { goAddressesIn, keywordAddressIn } from '../../servers/addresses.ts';
import { type DatabaseAddress, REDIS_PORT } from './address.ts';
import {
  addressAt,
  addressOfHost,
  databaseUrlsIn,
  redisUrlsIn,
  usualPortOf,
} from './database-urls.ts';

/**
 * As in `adapter: postgresql`, `'ENGINE': 'django.db.backends.mysql'` or `DB_CONNECTION=pgsql`. The
 * value ends at the next key, since a line of JSON may go on as in `"type": "module", "pg": "8"`.
 */
const ENGINE =
  /(?:adapter|engine|client|dialect|type|driver|db_connection)["']?\s*(?:=>|[:=])(?:(?!,\s*["']?[\w@/.-]+["']?\s*(?:=>|:)).)*?\b(postgres(?:ql)?|postgis|pgsql|pg|mysql2?|mariadb|trilogy|mssql)(?:_psycopg2)?\b/i;
/** The settings of one database stand within this many lines of its engine. */
const MAX_BLOCK_LINES = 14;
const LONGEST_LINE = 2_000;
/** The host and the port stand within this many characters of the database's name. */
const MAX_ARGUMENT_DISTANCE = 300;
/**
 * As in `sudo -u postgres psql`. sudo drops the variables that lead to the test's server, so the
 * client reaches the usual port on localhost.
 */
const CLIENT_UNDER_SUDO = /\bsudo\b.*\b(psql|createdb|dropdb|pg_restore|mysql|mariadb)\b/g;

/**
 * `${DB_HOST:localhost}` becomes `localhost`, since the default usually applies: the test sets few
 * such variables.
 */
const withDefaults = (text: string): string => text.replace(/\$\{[\w.]+:-?([^}]*)\}/g, '$1');

const COMMENT_LINE = /^\s*(#|\/\/|\*)/;

/**
 * Leaves out comments, and the long lines of minified code, on which the patterns would be slow.
 */
const searchableTextOf = (text: string): string =>
  text
    .split('\n')
    .map((line) => (line.length > LONGEST_LINE || COMMENT_LINE.test(line) ? '' : line))
    .join('\n');

/** A value that is one word without quotes, as in YAML. A comma or a comment may follow. */
const BARE_WORD = /^([\w./-]+(?::\d+)?)\s*,?\s*(?:#.*)?$/;
const VARIABLE_ACCESS = /^(process\.env|env|config)\./;
const STRING_OR_PORT = /["']([\w./-]+(?::\d+)?)["']|\b(\d{2,5})\b/g;
const VARIABLE_NAME = /^[A-Z][A-Z\d_]+$/;

/**
 * The literal in a value, such as `localhost` in `os.getenv('DB_HOST', 'localhost')`. Undefined if
 * the value is only a variable.
 */
const literalIn = (value: string): string | undefined => {
  const [, plain] = BARE_WORD.exec(value) ?? [];
  if (plain !== undefined) return VARIABLE_ACCESS.test(plain) ? undefined : plain;
  const literals = [...value.matchAll(STRING_OR_PORT)];
  return literals
    .map(([, text, number]) => text ?? number ?? '')
    .findLast((literal) => !VARIABLE_NAME.test(literal));
};

/** Like `literalIn`, but for code, where a bare word other than `localhost` is a variable. */
const literalInCode = (value: string): string | undefined =>
  /["'][\w./-]+["']|^localhost\s*$/.test(value) ? literalIn(value) : undefined;

/** What follows a value on its line: the next key, as in `, port: 5432`, or a closing brace. */
const AFTER_VALUE = /,\s*["']?\w+["']?\s*:.*|\s*\}.*/;

/**
 * The first literal that these lines give to a key, as in `key: x`, `key=x` or `'key' => x`. `key`
 * is a regular expression.
 */
const valueIn = (lines: readonly string[], key: string, read = literalIn): string | undefined => {
  const setting = new RegExp(`(?:^|[\\s{,"'])(?:${key})["']?\\s*(?:=>|[:=])\\s*(.+)`, 'i');
  return lines
    .map((line) => setting.exec(line)?.[1]?.replace(AFTER_VALUE, '') ?? '')
    .map(read)
    .find((literal) => literal !== undefined);
};

/**
 * Settings with a key for each part, as Django, Rails, Knex and Laravel have them. A block begins
 * at the line that names its engine. For example, `adapter: postgresql` followed by `database:
 * shop` gives localhost:5432. An engine with neither a host nor a database is ignored.
 */
const inBlocks = (text: string): DatabaseAddress[] => {
  const lines = text.split('\n');
  const engines = lines.flatMap((line, at) => {
    const port = usualPortOf(ENGINE.exec(line)?.[1] ?? '');
    return port === undefined ? [] : [{ at, port }];
  });
  return engines.flatMap(({ at, port }, index) => {
    const end = Math.min(at + MAX_BLOCK_LINES, engines[index + 1]?.at ?? lines.length);
    const block = lines.slice(at, end);
    const host = valueIn(block, '(?:db_)?(?:host|socket)');
    if (host === undefined && !valueIn(block, '(?:db_)?(?:database|name)')) return [];
    return [addressAt(host ?? 'localhost', Number(valueIn(block, '(?:db_)?port')) || port)];
  });
};

/** Captures `POSTGRES_` and `db` in `POSTGRES_HOST=db`. */
const HOST_VARIABLE = /^(?:export )?(DB_|DATABASE_|PG|POSTGRES_|MYSQL_)HOST=["']?([\w./-]+)/gm;

/** Variables such as `POSTGRES_HOST` and `POSTGRES_PORT`, which name no engine beside them. */
const inVariables = (text: string): DatabaseAddress[] =>
  [...text.matchAll(HOST_VARIABLE)].map(([, prefix = '', host = '']) => {
    const [, port] = new RegExp(`^(?:export )?${prefix}PORT=["']?(\\d+)`, 'm').exec(text) ?? [];
    return addressAt(
      host,
      port === undefined ? usualPortOf(prefix.replace('_', '')) : Number(port),
    );
  });

const DATABASE_KEY = /\b(?:dbname|database)["']?\s*(?:=>|[:=])/gi;
/** A blank line or a brace bounds the arguments that belong together. */
const ARGUMENTS_START = /\n\s*\n|\{/;
const ARGUMENTS_END = /\n\s*\n|\}/;
/** A line break, or the `(` or `,` in front of a key. */
const ARGUMENT_SEPARATOR = /\n|[(,](?=\s*["']?\w+["']?\s*[:=])/;

/**
 * The arguments of a client, as in `connect(host="localhost", dbname="shop")`, or the keys of an
 * object. Other servers have a host and a port too, so the search starts at the name of a database,
 * and looks around it.
 */
const inArguments = (text: string): DatabaseAddress[] =>
  [...text.matchAll(DATABASE_KEY)].flatMap(({ index }) => {
    const before = text
      .slice(Math.max(0, index - MAX_ARGUMENT_DISTANCE), index)
      .split(ARGUMENTS_START)
      .at(-1);
    const [after] = text.slice(index, index + MAX_ARGUMENT_DISTANCE).split(ARGUMENTS_END);
    const lines = `${before}${after}`.split(ARGUMENT_SEPARATOR);
    const host = valueIn(lines, 'host|unix_socket|socketPath', literalInCode);
    const port = Number(valueIn(lines, 'port')) || undefined;
    return host === undefined && port === undefined ? [] : [addressAt(host ?? 'localhost', port)];
  });

/** As in libpq's `"host=db dbname=shop"`, or .NET's `"Server=db;Database=shop"`. */
const CONNECTION_STRING =
  /["'`](\w+=[^"'`\n]*\b(?:dbname|Database)=[^"'`\n]*|(?:dbname|Database)=[^"'`\n]*)/g;

const inConnectionStrings = (text: string): DatabaseAddress[] => {
  const withKeywords = [...text.matchAll(CONNECTION_STRING)].flatMap(
    ([, line = '']) => keywordAddressIn(line) ?? [],
  );
  // In a program, `tcp(…)` may be any function's call, with a variable as its argument.
  const ofGo = goAddressesIn(text).filter(({ username }) => username !== undefined);
  return [...withKeywords, ...ofGo]
    .flatMap(({ hosts }) => hosts)
    .flatMap((host) => (host.name === '' ? [] : addressOfHost(host)));
};

export const databasesInSettings = (settings: string): DatabaseAddress[] => {
  const text = withDefaults(searchableTextOf(settings));
  const blocks = inBlocks(text);
  const underSudo = [...text.matchAll(CLIENT_UNDER_SUDO)].map(([, client = '']) =>
    addressAt('localhost', usualPortOf(client.startsWith('m') ? 'mysql' : 'postgresql')),
  );
  return [
    ...databaseUrlsIn(text),
    ...(blocks.length > 0 ? blocks : [...inVariables(text), ...inArguments(text)]),
    ...inConnectionStrings(text),
    ...underSudo,
  ];
};

/** As in `Redis(host=…)`, `redis: { host: … }`, or `redis:` above an indented block of YAML. */
const REDIS_ARGUMENTS =
  /(?:redis|valkey)(?:\.new)?["']?(?: *\(([^)]{0,300})\)| *[:=] *\{([^}]{0,300})\}|:\n(( +).*(?:\n\4.*){0,9}))/gi;
/** As in `QUEUE_REDIS_HOST` or `spring.data.redis.host`. */
const REDIS_KEY = '[\\w.]*(?:redis|valkey)[._]?';

const redisAt = (host: string | undefined, port: string | undefined): DatabaseAddress[] =>
  host === undefined && port === undefined
    ? []
    : [{ host: host ?? 'localhost', port: Number(port) || REDIS_PORT }];

export const redisInSettings = (settings: string): DatabaseAddress[] => {
  if (!/redis|valkey/i.test(settings)) return [];
  const text = withDefaults(searchableTextOf(settings));
  const lines = text.split('\n');
  const inClients = [...text.matchAll(REDIS_ARGUMENTS)].flatMap(([, call, object, block]) => {
    const parts = (call ?? object ?? block ?? '').split(ARGUMENT_SEPARATOR);
    const host = valueIn(parts, 'host', block === undefined ? literalInCode : literalIn);
    return redisAt(host, valueIn(parts, 'port', literalIn)?.match(/^\d+$/)?.[0]);
  });
  return [
    ...redisUrlsIn(text),
    ...redisAt(valueIn(lines, `${REDIS_KEY}host`), valueIn(lines, `${REDIS_KEY}port`)),
    ...inClients,
  ];
};
