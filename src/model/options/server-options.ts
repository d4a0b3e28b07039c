/**
 * The options that say what is tested, on which servers, and where those run. option.ts explains
 * the fields of each entry, such as `stored` and `changesVerdict`.
 */
import { DATABASES, STANDALONE_DATABASES } from '../data.ts';
import { UsageError } from '../errors.ts';
import { hasPlaceholder } from '../placeholder.ts';
import { redisVersionIn, versionAsOption } from '../redis-version.ts';
import {
  isSameKindOfServer,
  PRODUCTS,
  type Product,
  TOPOLOGY_KINDS,
  type TopologyKind,
} from '../topology.ts';
import type { OptionTable } from './option.ts';
import {
  databaseAddresses,
  ipAddress,
  MODULE_PATTERN,
  names,
  offering,
  oneOf,
  repeated,
  serverAddresses,
  taking,
  timeout,
  treeNames,
  variable,
  writableFolders,
} from './parsers.ts';
import {
  BOOLEAN,
  COMMAND,
  DATABASE_ADDRESSES,
  INFRA_RULE,
  listOf,
  REDIS_VERSION,
  recordOf,
  SERVER_ADDRESSES,
  TIMEOUT,
  text,
} from './rules.ts';

/** The built-in servers. The kind `other` stands for servers that the user supplies. */
export const CUSTOM_LOCK_SERVERS: readonly TopologyKind[] = TOPOLOGY_KINDS.filter(
  (kind) => kind !== 'other',
);

export const INFRA_CHOICES = ['auto', 'docker', 'local'] as const;

export const ON_CHOICES = [...CUSTOM_LOCK_SERVERS, ...STANDALONE_DATABASES] as const;

type OnChoice = (typeof ON_CHOICES)[number];

/**
 * Further names that `--on` takes. `redis` has a replica and one address, like `postgresql`, so
 * that it can fail over under any client.
 */
const ON_SYNONYMS: Readonly<Record<string, OnChoice>> = {
  redis: 'managed',
  elasticache: 'managed',
  memorystore: 'managed',
  'redis-single': 'single',
  'redis-sentinel': 'sentinel',
  'redis-cluster': 'cluster',
  redlock: 'independent',
  postgres: 'postgresql',
  pg: 'postgresql',
  'postgres-single': 'postgresql-single',
  'postgres-pooled': 'postgresql-pooled',
  pgbouncer: 'postgresql-pooled',
  mariadb: 'mysql',
  mongo: 'mongodb',
  k8s: 'kubernetes',
};

export const synonymsOf = (choice: string): string[] =>
  Object.keys(ON_SYNONYMS).filter((name) => ON_SYNONYMS[name] === choice);

const EITHER_DATABASE = ['it does not name the database', 'Write --on postgresql or --on mysql.'];

/** Names that have several meanings, each with what it leaves open and what to write instead. */
const UNCLEAR_SERVERS: Readonly<Record<string, readonly string[]>> = {
  valkey: [
    'Valkey is chosen by its version',
    'Write --on redis --redis-version valkey:9, or use single, sentinel, cluster or redlock in place of redis.',
  ],
  rds: EITHER_DATABASE,
  aurora: EITHER_DATABASE,
  cloudsql: EITHER_DATABASE,
};

/**
 * Makes a parser that returns one of `choices`, for that name or for a synonym of it.
 * @throws UsageError
 */
export const serversAmong = <Choice extends OnChoice>(choices: readonly Choice[]) => {
  const meanings = new Map<string, Choice>(
    choices.flatMap((choice) => [choice, ...synonymsOf(choice)].map((name) => [name, choice])),
  );
  return offering([...meanings.keys()], (text: string): Choice => {
    const name = text.toLowerCase();
    if (Object.hasOwn(UNCLEAR_SERVERS, name)) {
      const [gap, hint = ''] = UNCLEAR_SERVERS[name] ?? [];
      throw new UsageError(`--on ${text}: ${gap}`, { hint });
    }
    return meanings.get(name) ?? oneOf('--on', choices)(text);
  });
};

const anyServers = serversAmong(ON_CHOICES);

/**
 * Parses `--on`. A second `--on` may replace the first if both mean the same kind of server, as
 * `postgresql` and `postgresql-single` do, so that a user can override the default of a script.
 * @throws UsageError
 */
export const parseOnOption = (text: string, earlier?: string): string => {
  const on = anyServers(text);
  const [earlierKind, laterKind] = [earlier, on].map((name) =>
    CUSTOM_LOCK_SERVERS.find((kind) => kind === name),
  );
  const isSameServer = earlierKind && laterKind && isSameKindOfServer(earlierKind, laterKind);
  if (earlier === undefined || earlier === on || isSameServer) {
    return on;
  }
  // A user who names two kinds of server probably wants one of them for the data, so the hint
  // suggests `--data`.
  const database =
    DATABASES.find((name) => on.startsWith(name) || earlier.startsWith(name)) ?? 'postgresql';
  throw new UsageError(
    `--on is given twice, as ${earlier} and ${on}, but it takes only one kind of server`,
    {
      hint: `For a second server with the data, write --on ${earlier.startsWith(database) ? on : earlier} --data ${database}.`,
    },
  );
};

const DATABASE_SPELLINGS = new Map<string, Product>(
  PRODUCTS.flatMap((product) => [product, ...synonymsOf(product)].map((name) => [name, product])),
);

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
  const product = DATABASE_SPELLINGS.get(name);
  if (product) return product;
  if (hasPlaceholder(text, '{port}')) return text;
  throw new UsageError(`--data ${text}: neither a known database nor a command with {port}`, {
    hint: "Use postgresql, mysql, mongodb, redis, or a start command such as 'memcached -l {host} -p {port}'.",
  });
};

const parseRedisVersion = (text: string): string => {
  const version = redisVersionIn(text);
  if (version) return versionAsOption(version);
  throw new UsageError(`--redis-version ${text}: not a version of Redis or Valkey`, {
    hint: 'Write it as 8, 8.4 or valkey:9. To name a whole image, set REDIS_IMAGE instead.',
  });
};

const WHERE_SERVERS_RUN =
  'Run the servers in `docker`, or as `local` processes on Linux. `auto` prefers Docker.';

/** For the commands that cannot use servers that are already running. */
const OWN_INFRA = { description: WHERE_SERVERS_RUN, parse: oneOf('--infra', INFRA_CHOICES) };

const ONE_LOCK = { byDefault: undefined, repeats: false };

export const SERVERS_OPTIONS = {
  scenario: {
    flags: '-s, --scenario <names>',
    description:
      'Run these scenarios or groups, with commas between them. Give names from `npx redlock-chaos list`, `all`, or scenario files of your own in YAML or TypeScript.',
    parse: treeNames({ takesAll: true, takesFiles: true }),
    repeats: true,
    topic: 'choice',
    commands: ['run'],
    stored: 'recipe',
    changesVerdict: true,
  },
  lock: {
    flags: '-l, --lock <names>',
    description:
      'Test these built-in locks, or these JavaScript or TypeScript modules, such as `./lock.mjs`.',
    byDefault: 'the locks that each scenario names',
    parse: taking(
      { kind: 'names', others: [MODULE_PATTERN] },
      (text: string, before?: readonly string[]) => names(text, before),
    ),
    choices: 'locks',
    variants: {
      test: {
        ...ONE_LOCK,
        flags: '-l, --lock <module>',
        description: 'Test the lock that this module exports, in place of a program.',
      },
      hunt: {
        ...ONE_LOCK,
        flags: '-l, --lock <name>',
        description: 'Test this built-in lock or module, in place of a program.',
      },
    },
    repeats: true,
    topic: 'choice',
    commands: ['test', 'run', 'hunt'],
    stored: 'recipe',
    changesVerdict: true,
  },
  on: {
    flags: '--on <servers>',
    description:
      'Start these servers, and pass their address to your program in a variable such as `REDIS_URL` or `DATABASE_URL`.',
    parse: taking(
      { kind: 'choice', choices: anyServers.values },
      offering(anyServers.values, parseOnOption),
    ),
    topic: 'servers',
    commands: ['test', 'run', 'hunt'],
    api: text("a kind of servers, such as 'sentinel'"),
    stored: 'recipe',
    changesVerdict: true,
  },
  data: {
    flags: '--data <database>',
    description:
      'Start a second server for your data: `postgresql`, `mysql`, `mongodb`, `redis`, or a command that starts one on `{port}`.',
    parse: taking(
      { kind: 'choice', choices: [...DATABASE_SPELLINGS.keys()], orPattern: '\\{port\\}' },
      offering(PRODUCTS, dataServerIn),
    ),
    topic: 'servers',
    commands: ['test', 'run', 'hunt'],
    api: text("'postgresql', 'mysql', 'mongodb', 'redis' or a start command"),
    inFile: 'code',
    stored: 'source',
    changesVerdict: 'in part',
  },
  server: {
    flags: '--server <address or command>',
    description:
      'Use a server of any kind. Give the command that starts it on `{port}`, or the `host:port` of a running one. If there are several, put `name=` before each.',
    parse: repeated,
    repeats: true,
    topic: 'servers',
    commands: ['test', 'run', 'hunt', 'shrink'],
    inFile: 'named code',
    stored: 'recipe',
    changesVerdict: 'in part',
  },
  stack: {
    flags: '--stack <compose file>',
    description:
      'Start the services of this compose file, isolated from your own containers. Its application is tested, unless you name a program after `--`.',
    parse: repeated,
    repeats: true,
    topic: 'servers',
    commands: ['test', 'run', 'hunt', 'shrink'],
    stored: 'recipe',
    changesVerdict: 'digest',
  },
  ownRedis: {
    flags: '--own-redis <addresses>',
    description:
      'Test a lock on these running Redis servers, such as `redis://user:password@host:port/db`. The test never stops or reconfigures them.',
    parse: names,
    repeats: true,
    topic: 'servers',
    commands: ['test', 'run'],
    stored: 'never',
    changesVerdict: 'in part',
  },
  yes: {
    flags: '--yes',
    description:
      'Go on without asking, even if a running server of yours has other data or is on another machine.',
    topic: 'guard',
    commands: ['test', 'run', 'hunt', 'shrink'],
    stored: 'never',
    changesVerdict: false,
  },
  allowDatabase: {
    flags: '--allow-database <address>',
    description:
      'Let your application use this database, Redis or SQLite file of yours, such as `localhost:5432`. The test may change its data, and never restores it.',
    parse: databaseAddresses,
    repeats: true,
    topic: 'guard',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: DATABASE_ADDRESSES,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  allowServer: {
    flags: '--allow-server <address>',
    description:
      'Let your application and your commands use this other server, such as `localhost:1025`. What they do there is not undone.',
    parse: serverAddresses,
    repeats: true,
    topic: 'guard',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: SERVER_ADDRESSES,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  allowWrite: {
    flags: '--allow-write <folder>',
    description:
      'Let your application and your commands change your real files in this folder, or everywhere with `/`. What they do there is not undone.',
    parse: writableFolders,
    repeats: true,
    topic: 'guard',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: listOf("a list of folders, such as ['storage']"),
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  allowUnguarded: {
    flags: '--allow-unguarded',
    description:
      'Start your application or lock module even where the test cannot keep it away from other servers or from your files, as on macOS.',
    topic: 'guard',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: BOOLEAN,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  build: {
    flags: '--build <command>',
    description: 'Compile your program with this shell command, which runs outside the guard.',
    topic: 'program',
    commands: ['test', 'run', 'hunt', 'shrink'],
    inFile: 'code',
    stored: 'never',
    changesVerdict: false,
  },
  subject: {
    flags: '--subject <name>',
    description:
      'If the configuration has the key `lock-test`, choose whether to test the `lock` or the `service`.',
    byDefault: '`service` if it has a request or a client',
    parse: oneOf('--subject', ['lock', 'service'] as const),
    topic: 'choice',
    commands: ['test', 'run', 'hunt', 'shrink'],
    inFile: false,
    stored: 'never',
    changesVerdict: true,
  },
  setup: {
    flags: '--setup <command>',
    description:
      'Run this shell command on the empty servers, for example to create your tables and rows.',
    topic: 'program',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: COMMAND,
    inFile: 'code',
    stored: 'source',
    changesVerdict: 'digest',
  },
  env: {
    flags: '--env <name[=value]>',
    description:
      'Give your program an environment variable. To pass a secret from your shell, give only its name, so that reports hide its value.',
    parse: variable,
    repeats: true,
    topic: 'program',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: recordOf('an object with the values of variables', ['string', 'number', 'boolean']),
    mergesByName: true,
    stored: 'redacted',
    changesVerdict: 'in part',
  },
  setupTimeout: {
    flags: '--setup-timeout <time>',
    description:
      'Allow this much time for `--setup`, and for the one-off services of a compose file.',
    byDefault: '`10m`',
    parse: timeout('--setup-timeout'),
    topic: 'program',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: TIMEOUT,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  infra: {
    flags: '--infra <where>',
    description: `${WHERE_SERVERS_RUN} With \`external\`, they are already running.`,
    byDefault: '`auto`',
    parse: oneOf('--infra', [...INFRA_CHOICES, 'external'] as const),
    variants: { hunt: OWN_INFRA, shrink: OWN_INFRA },
    topic: 'servers',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: INFRA_RULE,
    stored: 'recipe',
    changesVerdict: true,
  },
  redisVersion: {
    flags: '--redis-version <version>',
    description: 'Start this version of Redis, such as `8.4`, or of Valkey, such as `valkey:9`.',
    byDefault: '`8.8` in Docker, and otherwise the installed one',
    parse: parseRedisVersion,
    topic: 'servers',
    commands: ['test', 'run', 'hunt', 'shrink'],
    api: REDIS_VERSION,
    inFile: 'text',
    stored: 'recipe',
    changesVerdict: true,
  },
  keep: {
    flags: '--keep [when]',
    description:
      'Leave the servers running afterwards: `always`, `on-failure` or `never`. The option alone means `always`.',
    byDefault: '`never`',
    parse: oneOf('--keep', ['always', 'on-failure', 'never']),
    topic: 'servers',
    commands: ['run'],
    stored: 'last command',
    changesVerdict: false,
  },
  publishAddress: {
    flags: '--publish-address <ip>',
    description:
      "Publish the servers' ports on this address, if your Docker engine is on another machine.",
    parse: ipAddress('--publish-address'),
    topic: 'servers',
    commands: ['test', 'run'],
    stored: 'last command',
    changesVerdict: false,
  },
  topologyFile: {
    flags: '--topology-file <file>',
    description:
      "Start the servers from your edited version of this package's `docker-compose.yml`.",
    topic: 'servers',
    commands: ['test', 'run'],
    stored: 'recipe',
    changesVerdict: 'digest',
  },
} as const satisfies OptionTable;
