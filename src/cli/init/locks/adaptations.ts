/**
 * Fits a program of `starters/libraries/` to the packages beside it. Each program is written for
 * the newest releases and the most common client, so that its reader sees no code for the others.
 */
import { isOlder } from '../../../model/clients/versions.ts';

export interface Packages {
  has(name: string): boolean;
  /** May be only the beginning of a version, such as `4`. */
  versionOf(name: string): string | undefined;
}

interface Adaptation {
  readonly applies: (packages: Packages) => boolean;
  /** Applies to the names of the files too. */
  readonly replacements: Readonly<Record<string, string>>;
}

const isBefore = ({ versionOf }: Packages, name: string, version: string): boolean =>
  isOlder(versionOf(name) ?? version, version);

const hasRedlock4 = (packages: Packages): boolean =>
  packages.has('redlock') && isBefore(packages, 'redlock', '5');

const hasOnly =
  (name: string, ...preferred: string[]) =>
  ({ has }: Packages): boolean =>
    has(name) && !preferred.some(has);

const hasOnlyNodeRedis = hasOnly('redis', 'ioredis');
const NODE_REDIS = { 'ioredis-clients.mjs': 'node-redis-clients.mjs' };

const GO_REDIS_9 = 'github.com/redis/go-redis/v9';
const GO_REDIS_8 = 'github.com/go-redis/redis/v8';
const ETCD = 'go.etcd.io/etcd/client/v3';
const ZOOKEEPER = 'github.com/go-zookeeper/zk';
const PGX = 'github.com/jackc/pgx/v5';
const SPRING_BOOT = ['spring-boot-starter-parent', 'spring-boot-dependencies', 'boot'];

const ADAPTATIONS: readonly Adaptation[] = [
  {
    applies: hasOnly('@sesamecare-oss/redlock', 'redlock'),
    replacements: {
      "import Redlock from 'redlock'": "import { Redlock } from '@sesamecare-oss/redlock'",
    },
  },
  { applies: hasRedlock4, replacements: { 'redlock.mjs': 'redlock-4.mjs' } },
  {
    applies: (packages) => hasRedlock4(packages) && hasOnlyNodeRedis(packages),
    // Redlock 4 passes callbacks, which node-redis 4 takes only in this mode.
    replacements: {
      ...NODE_REDIS,
      'createClient({ url })': 'createClient({ url, legacyMode: true })',
    },
  },
  {
    applies: (packages) => packages.has('redlock-universal') && hasOnlyNodeRedis(packages),
    replacements: { ...NODE_REDIS, IoredisAdapter: 'NodeRedisAdapter' },
  },
  {
    applies: hasOnly('psycopg', 'psycopg2', 'psycopg2-binary'),
    replacements: { '+psycopg2:': '+psycopg:' },
  },
  {
    applies: hasOnly(GO_REDIS_8, GO_REDIS_9),
    replacements: { [GO_REDIS_9]: GO_REDIS_8, 'goredis/v9': 'goredis/v8' },
  },
  {
    applies: hasOnly('github.com/gomodule/redigo', GO_REDIS_9, GO_REDIS_8),
    replacements: { 'pool-go-redis.go': 'pool-redigo.go' },
  },
  ...['github.com/coreos/etcd', 'go.etcd.io/etcd'].map((module) => ({
    applies: hasOnly(module, ETCD),
    replacements: { [ETCD]: `${module}/clientv3` },
  })),
  {
    applies: hasOnly('github.com/samuel/go-zookeeper', ZOOKEEPER),
    replacements: { [ZOOKEEPER]: 'github.com/samuel/go-zookeeper/zk' },
  },
  {
    applies: hasOnly('github.com/lib/pq', PGX),
    replacements: { [`${PGX}/stdlib`]: 'github.com/lib/pq', '"pgx"': '"postgres"' },
  },
  {
    applies: ({ has }) => has('jedis'),
    replacements: {
      'connection.lettuce': 'connection.jedis',
      LettuceConnectionFactory: 'JedisConnectionFactory',
    },
  },
  {
    applies: (packages) =>
      isBefore(packages, 'spring-integration-jdbc', '7') ||
      SPRING_BOOT.some((name) => isBefore(packages, name, '4')),
    replacements: {
      'expired_after TIMESTAMP NOT NULL, ': '',
      'var registry = new JdbcLockRegistry(repository, Duration.ofMillis(Protocol.LEASE));':
        'repository.setTimeToLive(Protocol.LEASE);\n    var registry = new JdbcLockRegistry(repository);',
    },
  },
];

/** Adapts the name or the text of one file. */
export const adapted = (text: string, packages: Packages): string =>
  ADAPTATIONS.filter(({ applies }) => applies(packages))
    .flatMap(({ replacements }) => Object.entries(replacements))
    .reduce((result, [before, after]) => result.replaceAll(before, after), text);
