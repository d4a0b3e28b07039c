/**
 * The sections of docs/reference/commands.md that `--help` does not have. Each table is typed by
 * the list in the product that it explains, so a new key, server or exit code cannot be left out of
 * it.
 */
import { COMMAND_LINE_ONLY, keyOf } from '../../src/cli/configuration/configuration-keys.ts';
import {
  KEYS_OF_REQUEST,
  KEYS_OF_SOURCE,
  OTHER_KEYS,
} from '../../src/cli/configuration/key-meanings.ts';
import { EXIT } from '../../src/model/errors.ts';
import { ON_CHOICES, synonymsOf } from '../../src/model/options/server-options.ts';
import { OPTIONS, optionsWhere } from '../../src/model/options/table.ts';
import { databaseVariables } from '../../src/servers/data-server.ts';
import { readComposeFile } from '../../src/servers/runtime/compose/file.ts';
import { RELAY_IMAGE } from '../../src/servers/runtime/docker/application/engine-access.ts';
import { composePath } from '../../src/servers/runtime/package-root.ts';
import { INHERITED_NAMES } from '../../src/testbed/environment.ts';
import { codes, fenced, table } from './markdown.ts';

const tableOf = (head: readonly string[], meanings: Readonly<Record<string, string>>): string =>
  table(
    head,
    Object.entries(meanings).map(([names, meaning]) => [codes(names.split(', ')), meaning]),
  );

const PLURALS = Object.values(OPTIONS).flatMap(({ plural }) => plural ?? []);
const MERGED = optionsWhere(({ mergesByName }) => mergesByName).map(keyOf);

export const CONFIGURATION = [
  '## The configuration file',
  'Keep your options in `redlock-chaos.yaml`, or under the key `redlock-chaos` in `package.json`. The first line lets your editor complete and check the keys with [their schema](../configuration.schema.json).',
  fenced(
    'yaml',
    `# yaml-language-server: $schema=./node_modules/redlock-chaos/docs/configuration.schema.json
command: python app.py
on: postgresql
env:
  PAYMENTS_URL: '{work}'
  API_KEY: # from your shell
requests:
  - POST /orders/7/cancel
  - send: POST /orders/7/pay
    body: { cents: 1250 }
show-values: true`,
  ),
  `Each option of \`test\` and \`run\` is a key, except for ${codes(COMMAND_LINE_ONLY.map((key) => `--${key}`))}. Write a list to repeat an option, and a map for \`name=value\`. The plurals ${codes(PLURALS)} work too. Quote a value that begins with \`{\`, \`[\` or \`!\`, or contains \`: \` or \` #\`.`,
  `An option on the command line replaces its key, but ${codes(MERGED)} are merged by name. These keys are not options:`,
  tableOf(['key', 'meaning'], OTHER_KEYS),
  '### Keys of a request',
  '`requests` is a list, or a map from names to requests. Each request is a text as in `--request`, or has these keys:',
  tableOf(['key', 'meaning'], KEYS_OF_REQUEST),
  '### Keys of a log source',
  'Each message is a template such as `node {who} takes over {key}`, or a list of them. A source needs `enter` or `holds`.',
  tableOf(['key', 'meaning'], KEYS_OF_SOURCE),
];

const POSTGRESQL = codes(Object.keys(databaseVariables('postgresql', '', '')));
const variablesOf = (database: 'mysql' | 'mongodb'): string =>
  codes(Object.keys(databaseVariables(database, '', '')));

const SERVERS: Record<
  Exclude<(typeof ON_CHOICES)[number], 'other' | 'mysql-pair'>,
  readonly [starts: string, variables: string]
> = {
  single: ['one Redis', '`REDIS_URL`'],
  sentinel: [
    'three Redis and three sentinels',
    '`REDIS_URL`, `REDIS_SENTINELS`, `REDIS_SENTINEL_NAME`',
  ],
  independent: ['up to five Redis', '`REDIS_URLS`'],
  managed: ['a Redis primary and a replica behind one address', '`REDIS_URL`'],
  cluster: ['a Redis Cluster', '`REDIS_URL`, `REDIS_URLS`'],
  etcd: ['three members', '`ETCD_ENDPOINTS`'],
  'etcd-single': ['one member', '`ETCD_ENDPOINTS`'],
  postgresql: ['a primary and its standby', POSTGRESQL],
  'postgresql-single': ['one server', 'the same'],
  'postgresql-pooled': ['one server behind PgBouncer in transaction mode', 'the same'],
  zookeeper: ['three servers', '`ZOOKEEPER_CONNECT`'],
  'zookeeper-single': ['one server', '`ZOOKEEPER_CONNECT`'],
  consul: ['three servers', '`CONSUL_HTTP_ADDR`'],
  'consul-single': ['one server', '`CONSUL_HTTP_ADDR`'],
  kubernetes: ['an API server without controllers', '`KUBECONFIG`'],
  mysql: ['MariaDB', variablesOf('mysql')],
  mongodb: ['a replica set of one', variablesOf('mongodb')],
};

/** An image is written as `${NAME:-default}`. */
const imageVariables = (): string[] => {
  const services = Object.values(readComposeFile(composePath()).services);
  const images = new Set([...services.map(({ image }) => image), RELAY_IMAGE]);
  return [...images].flatMap((image) => /^\$\{(\w+):-/.exec(image)?.[1] ?? []).toSorted();
};

export const VARIABLES = [
  '## Environment variables',
  '### The addresses of the servers',
  'A list of addresses has commas between them. Each address in `REDIS_SENTINELS` is a `host:port`. With `sentinel` and `managed`, a new connection to `REDIS_URL` reaches the current primary. `--data` adds the variables of its database.',
  table(
    ['`--on`', 'starts', 'variables'],
    ON_CHOICES.flatMap((on) =>
      on === 'other' || on === 'mysql-pair'
        ? []
        : [[codes([on, ...synonymsOf(on)]), ...SERVERS[on]]],
    ),
  ),
  '### Other variables that your program gets',
  tableOf(['variable', 'value'], {
    PORT: 'The port on which this instance must listen for requests.',
    WORK_URL: 'The address of the mock API.',
    CONTENDER: 'The name of this instance, such as `c1`.',
    LOCK_KEY: 'A name for the lock.',
    'LOCK_TTL_MS, LOCK_PERMITS, LOCK_PERIOD_MS':
      'The values of `--ttl`, `--permits` and `--once-per`.',
    'LOCK_SHARED, LOCK_REENTRANT':
      '`1` if this instance should take the lock as a reader, or twice.',
    TIMER_OFFSET_MS: 'With `--once-per`, the delay of its timer.',
    REDLOCK_CHAOS_EVENTS: 'A file to which a worker can append the beginning and end of each job.',
    DOCKER_HOST: 'A proxy that protects your own containers and volumes.',
    SIDE: "In a request's `prepare` and `command`, the client: `1` or `2`.",
    COOKIES: "In the same commands, a cookie file in curl's format, whose cookies the test sends.",
  }),
  `Your program inherits only these variables from your shell: ${codes(INHERITED_NAMES)}.`,
  '### Variables that redlock-chaos reads',
  tableOf(['variable', 'meaning'], {
    REDLOCK_CHAOS_NODES:
      'The addresses for `--infra external`, which keeps a password off the command line.',
    REDLOCK_CHAOS_GUARD:
      '`off` runs your commands without [the guard](../concepts/your-data.md#where-no-guard-can-run).',
    REDLOCK_CHAOS_PROGRESS: '`steps` logs every step of each run.',
    GITHUB_STEP_SUMMARY: 'The result is added to this file.',
    'DOCKER_HOST, NO_COLOR, TMPDIR, XDG_CACHE_HOME, XDG_STATE_HOME':
      'These have their usual meanings.',
    [imageVariables().join(', ')]: 'These replace the Docker images.',
  }),
];

export const PLACEHOLDERS = [
  '## Placeholders',
  'The test fills these in for each instance: in your commands, in the values of `--env`, and in a file that you pass as `--env CONFIG=@config.yml`.',
  tableOf(['placeholder', 'value'], {
    '{listen}, {listen2}, {listen3}': 'Free ports of this instance. Requests go to `{listen}`.',
    '{server}, {host}, {port}': 'The address of the server. `{server}` is `host:port`.',
    '{NAME}, {NAME.host}, {NAME.port}':
      'The address of a named server, such as `etcd-2`, `data` for `--data`, or a service of `--stack`.',
    '{work}': 'The address of the mock API.',
    '{folder}': 'An empty folder, which survives restarts.',
  }),
  "These work in a request's path, headers and body:",
  tableOf(['placeholder', 'value'], {
    '${NAME}':
      'A value or cookie from `prepare`, or else an environment variable. `${order.id}` reaches into JSON.',
    '{job}': 'A new number for each request, which its retry keeps. It works in `--load` too.',
  }),
  'These work in a command that starts a server. `{NAME.peer-port}` and the like refer to another `--server`.',
  tableOf(['placeholder', 'value'], {
    '{host}, {port}': 'Where the server must listen.',
    '{folder}': 'A folder for its data.',
    '{peer-port}': 'A port on which it can talk to other servers.',
    '{announce}': 'The address that it should announce to its clients.',
  }),
];

const EXIT_MEANINGS: Record<keyof typeof EXIT, string> = {
  asExpected: 'Nothing has gone wrong, or you have accepted it.',
  violated: 'The test has proved harm, such as wrong data.',
  unavailable: 'The test has proved a stall, such as a stuck instance.',
  inconclusive: 'There is no full answer.',
  infrastructure: 'A server, the machine or redlock-chaos itself failed.',
  usage: 'Your command, your configuration or your program has a mistake that prevents the test.',
  sighup: 'SIGHUP stopped the command.',
  sigint: 'SIGINT stopped the command.',
  sigterm: 'SIGTERM stopped the command.',
};

export const EXIT_CODES = [
  '## Exit codes',
  table(
    ['code', 'meaning'],
    Object.entries(EXIT).map(([name, exitCode]) => [
      String(exitCode),
      EXIT_MEANINGS[name as keyof typeof EXIT],
    ]),
  ),
  '[Verdicts](../concepts/verdicts.md#states-and-exit-codes) says which problem has which code.',
];
