/**
 * The sections of docs/reference/commands.md that `--help` does not have. Each table is typed by
 * the list in the product that it explains, so a new key, server or exit code cannot be left out of
 * it.
 */
import {
  COMMAND,
  COMMAND_LINE_ONLY,
  LOCK_TEST,
  SOURCES,
} from '../../src/cli/configuration/configuration-keys.ts';
import { sourceKeyOf } from '../../src/cli/configuration/log-sources.ts';
import type { REQUEST_FIELDS } from '../../src/cli/requests/read-requests.ts';
import { type MessageKind, SOURCE_KINDS } from '../../src/logs/sources/log-source.ts';
import { EXIT } from '../../src/model/errors.ts';
import { ON_CHOICES } from '../../src/model/options/server-options.ts';
import { flagOf, optionsWhere } from '../../src/model/options/table.ts';
import { databaseVariables } from '../../src/servers/data-server.ts';
import { readComposeFile } from '../../src/servers/runtime/compose/file.ts';
import { RELAY_IMAGE } from '../../src/servers/runtime/docker/application/engine-access.ts';
import { composePath } from '../../src/servers/runtime/package-root.ts';
import { INHERITED_NAMES } from '../../src/testbed/environment.ts';
import { code, codes, fenced, table } from './markdown.ts';

const tableOf = (head: readonly string[], meanings: Readonly<Record<string, string>>): string =>
  table(
    head,
    Object.entries(meanings).map(([names, meaning]) => [codes(names.split(', ')), meaning]),
  );

const REQUEST_KEYS: Record<(typeof REQUEST_FIELDS)[number], string> = {
  send: 'The method, the path and any body, as in `--request`. A request that is only a text is short for this key.',
  command:
    "A shell command to run in place of `send`, such as a job or a gRPC client. It gets the variables of one instance, and `{listen}` is that instance's port.",
  name: 'What reports call the request. By default that is its method and path, or the start of its command.',
  headers:
    'The headers of this request. They replace those of the same name under the top-level key `headers`.',
  body: 'The body. A text is sent as it is, and a map or a list is sent as JSON. A text such as `"@order.json"` sends that file.',
  prepare:
    'A shell command that runs before this request and is not raced, such as a login. Unlike the top-level `prepare`, it runs once for each of the two clients, with `$SIDE` set to 1 or 2.',
  'refused-if': 'Like `--refused-if`, but only for this request.',
};

const MESSAGES: Record<MessageKind, string> = {
  enter: 'The message with which a worker says that it has got the lock.',
  exit: 'The message with which it says that it has released the lock.',
  holds: 'A message that only the holder logs, such as a heartbeat.',
  outside: 'A message which shows that the worker does not have the lock.',
  exitIfHeld: 'A message that ends a hold, but that workers without the lock log too.',
  failed: 'The message of a failed job. The next start of that job counts as a retry.',
  refused: 'The message that the worker asked for the lock and did not get it.',
  ignore: 'A message of this program that says nothing about the lock.',
};

export const CONFIGURATION = [
  '## The configuration file',
  'You can keep your options in `redlock-chaos.yaml` (or `.yml`) in the working folder, or under the key `redlock-chaos` in `package.json`. Then `npx redlock-chaos test` needs no arguments.',
  `An option on the command line replaces the same option in the file. The exceptions are ${codes(optionsWhere(({ mergesByName }) => mergesByName).map(flagOf))}, which are merged by name, so \`--env DEBUG=1\` keeps the other variables of the file. \`--process\` and \`--service\` say what to test, and so they replace all those of the file. A typed option can also make other keys obsolete, as \`--on\` does with \`server\`. The command then names each key, or entry of a list, that it has left out. If \`--on\` and \`--data\` exchange the two servers of the file, the placeholders in the file keep their servers.`,
  fenced(
    'yaml',
    `command: python app.py
on: postgresql-single
setup: python app.py migrate
env:
  PAYMENTS_URL: '{work}'
  API_KEY:
headers:
  Authorization: Bearer \${TOKEN}
requests:
  - POST /orders/7/cancel
  - name: pay by card
    send: POST /orders/7/pay
    body: { method: card, cents: 1250 }
show-values: true`,
  ),
  `Each option of [\`test\`](#test) and [\`run\`](#run) is a key, without its dashes. The exceptions are ${codes(COMMAND_LINE_ONLY.map((key) => `--${key}`))}, which work only on the command line. Each command ignores the keys that it has no option for, except that \`test\` also runs your own scenario files from \`scenario\`.`,
  table(
    ['the option', 'in the file'],
    [
      ['takes no value', 'Write `true`, as in `show-values: true`.'],
      [
        'can be repeated, or takes several names',
        'Write a list, as in `skip: [deploy, failover]`.',
      ],
      [
        'takes `name=value`',
        'Write a map. Under `env`, a name without a value passes on the variable of your shell, as `API_KEY` does above.',
      ],
      [
        'has a value that begins with `{`, `[` or `!`, or contains `: ` or ` #`',
        'Put the value in quotes, because YAML would read it as something else.',
      ],
    ],
  ),
  'These keys are not options:',
  tableOf(['key', 'meaning'], {
    [COMMAND]:
      'The command that starts your program, which follows `--` on the command line. If an argument needs quotes, write a list of words, such as `[python, worker.py]`.',
    [SOURCES]: 'The [log messages of your programs](#keys-of-a-log-source), for `check`.',
    [LOCK_TEST]:
      'The options that [test your lock library](../guides/init.md#a-lock-library-in-a-service), if the rest of the file tests a service. Indent them below this key.',
  }),
  '### Keys of a request',
  '`requests` is a list, or a map from names to requests. Each request is a text as in `--request`, or a map that has either `send` or `command`. A `--request` or `--load` on the command line replaces all requests of the file.',
  tableOf(['key', 'meaning'], REQUEST_KEYS),
  '### Keys of a log source',
  '`sources` maps the name of a program to its log messages. Each message is a template such as `node {who} takes over {key}`, or a list of templates. A source needs at least `enter` or `holds`.',
  tableOf(['key', 'meaning'], {
    kind: `What the program has, which is one of ${codes(SOURCE_KINDS)}. The default is \`lock\`.`,
    ...Object.fromEntries(
      Object.entries(MESSAGES).map(([kind, text]) => [sourceKeyOf(kind), text]),
    ),
  }),
];

const POSTGRESQL = Object.keys(databaseVariables('postgresql', '', ''));

const SERVERS: Record<
  Exclude<(typeof ON_CHOICES)[number], 'other' | 'mysql-pair'>,
  readonly [starts: string, variables: readonly string[]]
> = {
  single: ['one Redis', ['REDIS_URL']],
  sentinel: [
    'three Redis and three sentinels',
    ['REDIS_URL', 'REDIS_SENTINELS', 'REDIS_SENTINEL_NAME'],
  ],
  independent: ['up to five Redis, for Redlock', ['REDIS_URLS']],
  managed: ['a Redis primary and a replica behind one address that moves', ['REDIS_URL']],
  cluster: ['a Redis Cluster', ['REDIS_URL', 'REDIS_URLS']],
  etcd: ['three members of etcd', ['ETCD_ENDPOINTS']],
  'etcd-single': ['one etcd', ['ETCD_ENDPOINTS']],
  postgresql: ['a PostgreSQL primary and its standby', POSTGRESQL],
  'postgresql-single': ['one PostgreSQL', POSTGRESQL],
  'postgresql-pooled': ['one PostgreSQL behind PgBouncer in transaction mode', POSTGRESQL],
  zookeeper: ['three ZooKeeper servers', ['ZOOKEEPER_CONNECT']],
  'zookeeper-single': ['one ZooKeeper', ['ZOOKEEPER_CONNECT']],
  consul: ['three Consul servers', ['CONSUL_HTTP_ADDR']],
  'consul-single': ['one Consul', ['CONSUL_HTTP_ADDR']],
  kubernetes: ['one API server of Kubernetes, without controllers', ['KUBECONFIG']],
  mysql: ['one MariaDB', Object.keys(databaseVariables('mysql', '', ''))],
  mongodb: ['one MongoDB, as a replica set', Object.keys(databaseVariables('mongodb', '', ''))],
};

/** An image is written as `${NAME:-default}`. */
const imageRows = (): string[][] => {
  const services = Object.values(readComposeFile(composePath()).services);
  return [...new Set([...services.map(({ image }) => image), RELAY_IMAGE])]
    .toSorted()
    .map((image) => (/^\$\{(\w+):-(.+)\}$/.exec(image) ?? []).slice(1).map(code));
};

export const VARIABLES = [
  '## Environment variables',
  '### The addresses of the servers',
  'Your program finds the servers of `--on` in these variables. A list of addresses has commas between them. `--data postgresql` and `--data mysql` add the variables of that database.',
  table(
    ['`--on`', 'starts', 'variables'],
    ON_CHOICES.flatMap((on) =>
      on === 'other' || on === 'mysql-pair'
        ? []
        : [[code(on), SERVERS[on][0], codes(SERVERS[on][1])]],
    ),
  ),
  '### Other variables that your program gets',
  tableOf(['variable', 'value'], {
    PORT: 'A free port on which this instance must listen. It is set if the test sends requests, unless a single program gets `{listen}` in another way than in a URL.',
    WORK_URL:
      'An HTTP address of the test. An application requests `$WORK_URL/KEY` in place of its real work, so that the test sees that work and decides how long it takes.',
    CONTENDER: 'The name of this instance: `c1`, `c2` and so on.',
    LOCK_KEY: 'A name for the lock.',
    LOCK_TTL_MS: 'The lease that the test would like the lock to have, in milliseconds.',
    LOCK_PERMITS: 'The value of `--permits`.',
    LOCK_SHARED: 'Set to `1` if this instance should take a read-write lock as a reader.',
    LOCK_REENTRANT: 'Set to `1` if the program should take a reentrant lock twice.',
    LOCK_PERIOD_MS: 'The period of `--once-per`, in milliseconds.',
    TIMER_OFFSET_MS: 'With `--once-per`, the milliseconds by which this instance delays its timer.',
    REDLOCK_CHAOS_EVENTS:
      'The path of a file to which a worker can append a line when a job begins and ends, if it does not use `WORK_URL`.',
    DOCKER_HOST:
      'A proxy in front of your Docker engine, which keeps Docker commands away from your own containers and volumes.',
    SIDE: "In a request's own `prepare` and `command`, which of the two clients it runs for: `1` or `2`.",
    COOKIES:
      "In a preparation and in a request's `command`, the path of a cookie file in curl's format. The test sends the cookies that a preparation leaves there.",
  }),
  `So that no secret and no production address reaches your program by accident, it inherits only these variables from your shell: ${codes(INHERITED_NAMES)}. Pass any other with \`--env\`.`,
  '### Variables that redlock-chaos reads',
  tableOf(['variable', 'meaning'], {
    REDLOCK_CHAOS_NODES:
      'The addresses for `--infra external`, in place of `--own-redis`. This keeps a password off the command line.',
    REDLOCK_CHAOS_GUARD:
      'Set it to `off` to run your commands without [the guard](../concepts/your-data.md#where-no-guard-can-run).',
    REDLOCK_CHAOS_PROGRESS: 'Set it to `steps` to log every step of each run.',
    DOCKER_HOST: 'The Docker engine to use, as for `docker` itself.',
    GITHUB_STEP_SUMMARY: 'If GitHub Actions sets it, the result is added to the job summary.',
    NO_COLOR: 'Turns colours off.',
    XDG_CACHE_HOME: 'Where downloaded programs are kept. The default is `~/.cache`.',
  }),
  'These variables replace the Docker images that the test uses:',
  table(['variable', 'default'], imageRows()),
];

export const PLACEHOLDERS = [
  '## Placeholders',
  'The test fills in these placeholders for each instance. They work in the command of your program, in your shell commands such as `--load`, in the values of `--env`, and in a file that you pass as `--env CONFIG=@config.yml`. Other braces stay as they are, and so do `${name}`, `#{name}`, `%{name}` and `{{name}}`. But if a name in braces stands where an address belongs, and the test has no such server, the command exits with 64 before it starts anything. Examples are `DB={data}` without `--data`, and `redis://{cache}`. To pass such a value on unchanged, set the variable in your shell, and give `--env` only its name.',
  tableOf(['placeholder', 'value'], {
    '{listen}, {listen2}, {listen3}': 'Free ports of this instance. Requests go to `{listen}`.',
    '{server}, {host}, {port}': 'The address of the server. `{server}` is `host:port`.',
    '{NAME}, {NAME.host}, {NAME.port}':
      'The address of the server of that name, such as `etcd-2` or `sentinel-1`, a named `--server`, or a service of `--stack`.',
    '{data}, {data.host}, {data.port}': 'The address of the database of `--data`.',
    '{work}': 'The same address as `WORK_URL`.',
    '{folder}': 'An empty folder of this instance, which survives its restarts.',
  }),
  "These work in a request's path, headers and body:",
  tableOf(['placeholder', 'value'], {
    '${NAME}':
      'A value or a cookie from a preparation, or else a variable of your environment or of the instance. `${order.id}` reaches into a JSON object that the preparation has printed.',
    '{job}': 'A new number for each request, which its retry keeps. It works in `--load` too.',
  }),
  'These work in a command that starts a server, in `--server` or `--data`:',
  tableOf(['placeholder', 'value'], {
    '{host}, {port}': 'Where the server must listen.',
    '{folder}': 'A folder for its data.',
    '{peer-port}': 'A port on which it can talk to other servers.',
    '{announce}': 'The address that it should announce to its clients.',
    '{NAME.host}, {NAME.port}, {NAME.peer-port}, {NAME.announce}':
      'The same for another `--server`, by its name.',
  }),
];

const EXIT_MEANINGS: Record<keyof typeof EXIT, string> = {
  asExpected: 'Nothing has gone wrong, or you have accepted it.',
  violated: 'The test has proved harm, such as wrong data.',
  unavailable: 'The test has proved a stall, such as a stuck instance.',
  inconclusive: 'There is no full answer.',
  infrastructure: 'A server, the machine or redlock-chaos itself failed.',
  usage:
    'Your command, your configuration or your program has a mistake that prevents the test. For example, the setup fails, or the program crashes or never listens before any fault.',
  sighup: 'The command was stopped by SIGHUP.',
  sigint: 'The command was stopped by SIGINT, as with Ctrl-C.',
  sigterm: 'The command was stopped by SIGTERM.',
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
  '[Verdicts](../concepts/verdicts.md#states-and-exit-codes) says which problem has which of the codes 0 to 3, and which code comes first.',
];
