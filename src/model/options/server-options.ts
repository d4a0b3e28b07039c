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
  names,
  offering,
  oneOf,
  repeated,
  serverAddresses,
  timeout,
  variable,
} from './parsers.ts';
import {
  BOOLEAN,
  COMMAND,
  DATABASE_ADDRESSES,
  INFRA_RULE,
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

/** What the values of `--on` mean, where their names do not say it. */
const MEANINGS: Readonly<Record<string, string>> = {
  single: 'one Redis',
  sentinel: 'Redis with Sentinel',
  independent: 'several Redis, for Redlock',
  managed: 'Redis with a replica behind one address, as on ElastiCache',
  cluster: 'Redis Cluster',
  postgresql: 'with a standby',
  'postgresql-pooled': 'behind PgBouncer',
  mysql: 'MariaDB',
};

/** Lists values of `--on` for a help text. */
export const serversInWords = (choices: readonly string[]): string =>
  choices.map((name) => `\`${name}\`${MEANINGS[name] ? ` (${MEANINGS[name]})` : ''}`).join(', ');

/**
 * Parses `--on`. A second `--on` may replace the first if both mean the same kind of server, as
 * `postgresql` and `postgresql-single` do, so that a user can override the default of a script.
 * @throws UsageError
 */
export const parseOnOption = offering(ON_CHOICES, (text: string, earlier?: string): string => {
  const on = oneOf('--on', ON_CHOICES)(text);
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
});

const DATABASE_SPELLINGS: Readonly<Record<string, Product>> = {
  redis: 'redis',
  postgresql: 'postgresql',
  postgres: 'postgresql',
  mysql: 'mysql',
  mariadb: 'mysql',
  mongodb: 'mongodb',
  mongo: 'mongodb',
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
  if (Object.hasOwn(DATABASE_SPELLINGS, name)) return DATABASE_SPELLINGS[name] as Product;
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
  'Choose where the servers run: in `docker`, or as `local` processes on Linux. `auto` prefers Docker, and falls back to local processes.';

export const SERVERS_OPTIONS = {
  scenario: {
    flags: '-s, --scenario <names>',
    description:
      'Run these scenarios, with commas between them. Give built-in names, `all`, or scenario files of your own in YAML or TypeScript.',
    parse: names,
    choices: 'scenarios',
    groups: { run: 'common' },
    stored: 'recipe',
    changesVerdict: true,
  },
  lock: {
    flags: '-l, --lock <names>',
    description:
      'Test these built-in locks, or these JavaScript or TypeScript modules of your own, such as `./a.mjs,./b.mjs`. Each lock runs in the scenarios that fit it, and must fit at least one.',
    byDefault: 'the locks that each scenario names',
    parse: names,
    choices: 'locks',
    variants: {
      test: {
        flags: '-l, --lock <module>',
        description:
          'Test the lock that this JavaScript or TypeScript module exports, such as `./lock.mjs`, in place of a program.',
        byDefault: undefined,
      },
      hunt: {
        flags: '-l, --lock <name>',
        description:
          'Test this built-in lock, or a module of your own such as `./lock.mjs`, in place of a program.',
        byDefault: undefined,
      },
    },
    groups: { test: 'lock', run: 'common', hunt: 'common' },
    stored: 'recipe',
    changesVerdict: true,
  },
  on: {
    flags: '--on <servers>',
    description: `Start these servers, and pass their address to your program in a variable such as \`REDIS_URL\` or \`DATABASE_URL\`. The choices are ${serversInWords(ON_CHOICES)}. With \`--stack\`, \`managed\` also gives the compose file's Redis a replica in the scenarios of a lock.`,
    parse: parseOnOption,
    groups: { test: 'program', run: 'common', hunt: 'common' },
    api: text("a kind of servers, such as 'sentinel'"),
    stored: 'recipe',
    changesVerdict: true,
  },
  data: {
    flags: '--data <database>',
    description:
      'Start a second server beside those of `--on`, and pass its address in `{data}` and in its usual variable, such as `DATABASE_URL`. Give `postgresql`, `mysql` (which starts MariaDB), `mongodb`, `redis`, or a command that starts another database on `{port}`. PostgreSQL, MySQL and Redis fail over here too.',
    parse: offering(PRODUCTS, dataServerIn),
    groups: { test: 'program', run: 'data', hunt: 'application' },
    api: text("'postgresql', 'mysql', 'mongodb', 'redis' or a start command"),
    inFile: 'code',
    stored: 'source',
    changesVerdict: 'in part',
  },
  server: {
    flags: '--server <address or command>',
    description:
      "Use a server of any kind in place of `--on`. Give the command that starts it on `{port}`, or the `host:port` of one that is running. Tell your program its address with `--env 'URL=http://{server}'`. For several servers, repeat the option and put `name=` before each.",
    parse: repeated,
    groups: { test: 'servers', run: 'ownServers', hunt: 'servers' },
    inFile: 'named code',
    stored: 'recipe',
    changesVerdict: 'in part',
  },
  stack: {
    flags: '--stack <compose file>',
    description:
      "Start the services of this compose file, isolated from your own containers and volumes. If you name no program after `--`, the application in the file is tested in its own containers. If you name one, the file supplies only the servers that `--env` mentions, as in `--env 'URL=redis://{redis}'`. Repeat the option to merge several files.",
    parse: repeated,
    groups: { test: 'compose', run: 'ownServers', hunt: 'servers' },
    stored: 'recipe',
    changesVerdict: 'digest',
  },
  ownRedis: {
    flags: '--own-redis <addresses>',
    description:
      'Test a lock on Redis servers that are already running, such as those of staging. Write each as `redis://user:password@host:port/db`, with commas between them. The test never stops or reconfigures them.',
    parse: names,
    groups: { test: 'servers', run: 'ownServers' },
    stored: 'never',
    changesVerdict: 'in part',
  },
  yes: {
    flags: '--yes',
    description:
      'Go on without asking, even if a running server of yours has other data or is on another machine. It does not let your application reach anything.',
    groups: { test: 'servers', run: 'ownServers', hunt: 'servers' },
    stored: 'never',
    changesVerdict: false,
  },
  allowDatabase: {
    flags: '--allow-database <address>',
    description:
      'Let your application use this database or Redis, although the test has not started it. The test may then change its data, and never restores it. Give a host with its port, such as `localhost:5432`, or the path of a Unix socket or a SQLite file. You can repeat this option.',
    parse: databaseAddresses,
    groups: { test: 'servers', run: 'ownServers', hunt: 'servers' },
    api: DATABASE_ADDRESSES,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  allowServer: {
    flags: '--allow-server <address>',
    description:
      'Let your application and your commands use this server, such as a mail catcher at `localhost:1025`, although the test has not started it. What they do there is neither tested nor undone. A host without a port allows all of its ports. You can repeat this option.',
    parse: serverAddresses,
    groups: { test: 'servers', run: 'ownServers', hunt: 'servers' },
    api: SERVER_ADDRESSES,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  allowUnguarded: {
    flags: '--allow-unguarded',
    description:
      'Start your application even where the test cannot keep it away from other servers or from your files, as on macOS. Where the test can do that, it still does.',
    groups: { test: 'servers', run: 'ownServers', hunt: 'servers' },
    api: BOOLEAN,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  build: {
    flags: '--build <command>',
    description:
      "Run this shell command once before the test, to compile your program: `'go build -o worker .'`. It runs as it would in your shell, outside the guard.",
    groups: { test: 'program', run: 'lock', hunt: 'servers' },
    inFile: 'code',
    stored: 'never',
    changesVerdict: false,
  },
  subject: {
    flags: '--subject <name>',
    description:
      'If the configuration has the key `lock-test` beside the options of your service, choose what to test: `lock` or `service`.',
    byDefault: '`service` if it has a request or a client, and otherwise `lock`',
    parse: oneOf('--subject', ['lock', 'service'] as const),
    groups: { test: 'program', run: 'lock', hunt: 'servers' },
    inFile: false,
    stored: 'never',
    changesVerdict: true,
  },
  setup: {
    flags: '--setup <command>',
    description:
      "Run this shell command on the empty servers before your program starts, for example to create its tables and rows: `'python app.py migrate'`.",
    groups: { test: 'program', run: 'data', hunt: 'servers' },
    api: COMMAND,
    inFile: 'code',
    stored: 'source',
    changesVerdict: 'digest',
  },
  env: {
    flags: '--env <name[=value]>',
    description:
      'Give your program an environment variable, since it inherits only basic ones such as `PATH`. A name alone passes on the value from your shell, and is the way to give a secret, because reports and stored files hide such a value. The test fills in placeholders such as `{host}`, `{port}` and `{listen}`, also inside a file that you name as `NAME=@file`. You can repeat this option.',
    parse: variable,
    groups: { test: 'program', run: 'common', hunt: 'common' },
    api: recordOf('an object with the values of variables', ['string', 'number', 'boolean']),
    mergesByName: true,
    stored: 'redacted',
    changesVerdict: 'in part',
  },
  setupTimeout: {
    flags: '--setup-timeout <time>',
    description:
      'Allow this much time for `--setup`, and for the one-off services of a compose file, such as a migration.',
    byDefault: '`10m`',
    parse: timeout('--setup-timeout'),
    groups: { test: 'program', run: 'data', hunt: 'servers' },
    api: TIMEOUT,
    isReplacedInReplay: true,
    stored: 'source',
    changesVerdict: false,
  },
  infra: {
    flags: '--infra <where>',
    description: `${WHERE_SERVERS_RUN} \`external\` means servers that you are already running.`,
    byDefault: '`auto`',
    parse: oneOf('--infra', [...INFRA_CHOICES, 'external'] as const),
    variants: { hunt: { description: WHERE_SERVERS_RUN, parse: oneOf('--infra', INFRA_CHOICES) } },
    groups: { test: 'servers', run: 'infra', hunt: 'servers' },
    api: INFRA_RULE,
    stored: 'recipe',
    changesVerdict: true,
  },
  redisVersion: {
    flags: '--redis-version <version>',
    description:
      'Start this version of Redis, such as `8.4`, or of Valkey, such as `valkey:9`. In Docker it chooses the image. Local processes need that version somewhere on your `PATH`.',
    byDefault: 'Redis 7.4 in Docker, and otherwise the first `redis-server` on your `PATH`',
    parse: parseRedisVersion,
    groups: { test: 'servers', run: 'infra', hunt: 'servers' },
    api: REDIS_VERSION,
    inFile: 'text',
    stored: 'recipe',
    changesVerdict: true,
  },
  keep: {
    flags: '--keep [when]',
    description:
      'Leave the servers running afterwards, so that you can look at their data. Give `always`, `on-failure` or `never`. The option alone means `always`.',
    byDefault: '`never`',
    parse: oneOf('--keep', ['always', 'on-failure', 'never']),
    groups: { run: 'infra' },
    stored: 'last command',
    changesVerdict: false,
  },
  publishAddress: {
    flags: '--publish-address <ip>',
    description:
      'Publish the ports of the servers on this address, if your Docker engine is on another machine.',
    byDefault: "the loopback address of the engine's machine",
    parse: ipAddress('--publish-address'),
    groups: { test: 'servers', run: 'infra' },
    stored: 'last command',
    changesVerdict: false,
  },
  topologyFile: {
    flags: '--topology-file <file>',
    description:
      "Start the built-in servers from your edited version of this package's `docker-compose.yml`, to change their versions or settings.",
    groups: { test: 'servers', run: 'infra' },
    stored: 'recipe',
    changesVerdict: 'digest',
  },
} as const satisfies OptionTable;
