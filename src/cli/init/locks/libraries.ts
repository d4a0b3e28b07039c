/**
 * The lock libraries that `init` recognises, with their programs in `starters/libraries/`.
 * `bench/libraries` measures the same programs.
 */
import type { TopologyKind } from '../../../model/topology.ts';

export type LanguageName = 'JavaScript' | 'Python' | 'Go' | 'Java' | 'Rust';

/** Recognises something in the text of one source file. */
type Sign = Pick<RegExp, 'test'>;

/** A way to use a library that differs from the first example in its README. */
export interface Variant {
  /** The program's argument, unless the variant has a program of its own. */
  readonly name: string;
  /** Shows in a source file that uses the lock, or in any line that names a lock. */
  readonly sign: Sign;
  readonly program?: string;
  readonly on?: TopologyKind;
}

export interface Library {
  readonly name: string;
  readonly title: string;
  readonly language: LanguageName;
  /** Its names in a list of dependencies. The first is the one that has its version. */
  readonly packages: readonly [string, ...string[]];
  readonly imports: Sign;
  /** For a library that does more than lock: only a source file with this sign shows a lock. */
  readonly locks?: Sign;
  /** The servers that it is meant for, in a form that can fail over. */
  readonly on: TopologyKind;
  /** The program can also find its Redis through Sentinel. */
  readonly knowsSentinel?: true;
  /** The program, and the files that it imports besides the protocol. */
  readonly files: readonly [string, ...string[]];
  readonly variants?: readonly Variant[];
  /** The program needs one of these packages beside the library. */
  readonly clients?: readonly [string, ...string[]];
}

const inNode = (name: string) =>
  ({
    language: 'JavaScript',
    packages: [name],
    imports: new RegExp(`(from |(require|import)\\()['"]${name}['"]`),
  }) as const;

const inPython = (name: string, module = name) =>
  ({
    language: 'Python',
    packages: [name],
    imports: new RegExp(`^[ \\t]*(from|import) ${module}\\b`, 'm'),
  }) as const;

const inGo = (module: string, imports = new RegExp(`"${module}["/]`)) =>
  ({ language: 'Go', packages: [module], imports }) as const;

const inJava = (name: string, ...packages: readonly [string, ...string[]]) =>
  ({ language: 'Java', packages, imports: new RegExp(`^import ${name}\\.`, 'm') }) as const;

/** Other objects have a method `lock` too, so the receiver's name or an argument must fit. */
const REDIS_LOCK =
  /\bredis(\.asyncio)?\.lock\b|(\br|(redis|rds|cache|client|conn)\w*(\([^()]*\)|\[[^\]]*\])?)\.lock\(|(?<!\bself)\.lock\([^)]*\b(blocking_)?timeout=/i;
const ASYNCIO_LOCK = /\bredis\.asyncio\b|\bfrom redis import .*\basyncio\b|\basync with .*\.lock\(/;

const REDIS_PY = {
  ...inPython('redis'),
  packages: ['redis', 'django-redis', 'flask-redis'],
  on: 'managed',
  knowsSentinel: true,
} as const;
const RENEWS_IN_PYTHON: Variant = {
  name: 'renewing',
  sign: /\.reacquire\b|(\b|_|red)lock\.extend\b/i,
};
const USING: Variant = { name: 'using', sign: /\.using\b/ };
const GO_REDIS = ['github.com/redis/go-redis/v9', 'github.com/go-redis/redis/v8'] as const;
const PSYCOPG = ['psycopg2-binary', 'psycopg2', 'psycopg'] as const;

/** If a project uses several, the first is tested. So general clients come last in each language. */
export const LIBRARIES: readonly Library[] = [
  {
    name: 'redlock',
    title: 'redlock',
    ...inNode('redlock'),
    on: 'independent',
    files: ['redlock.mjs', 'ioredis-clients.mjs'],
    variants: [USING],
    clients: ['ioredis', 'redis'],
  },
  {
    name: 'sesamecare-redlock',
    title: '@sesamecare-oss/redlock',
    ...inNode('@sesamecare-oss/redlock'),
    on: 'independent',
    files: ['redlock.mjs', 'ioredis-clients.mjs'],
    variants: [USING],
  },
  {
    name: 'redlock-universal',
    title: 'redlock-universal',
    ...inNode('redlock-universal'),
    on: 'independent',
    files: ['redlock-universal.mjs', 'ioredis-clients.mjs'],
    variants: [USING],
    clients: ['ioredis', 'redis'],
  },
  {
    name: 'redis-semaphore',
    title: 'redis-semaphore',
    ...inNode('redis-semaphore'),
    on: 'managed',
    files: ['redis-semaphore.mjs', 'ioredis-clients.mjs'],
    variants: [{ name: 'redlock', sign: /\bRedlockMutex\b/, on: 'independent' }],
  },
  {
    name: 'advisory-lock',
    title: 'advisory-lock',
    ...inNode('advisory-lock'),
    on: 'postgresql',
    files: ['advisory-lock.mjs'],
  },
  {
    name: 'node-etcd3',
    title: 'etcd3',
    ...inNode('etcd3'),
    locks: { test: (text) => /etcd/i.test(text) && /\.(lock|election)\(/.test(text) },
    on: 'etcd',
    files: ['etcd3.mjs'],
    variants: [{ name: 'election', sign: /\.election\(/ }],
  },
  {
    name: 'pottery',
    title: 'pottery',
    ...inPython('pottery'),
    locks: { test: (text) => /\bpottery\b/.test(text) && /Redlock\(|\bsynchronize\(/.test(text) },
    on: 'independent',
    files: ['pottery_worker.py', 'redis_client.py'],
    variants: [RENEWS_IN_PYTHON],
  },
  {
    name: 'python-redis-lock',
    title: 'python-redis-lock',
    ...inPython('python-redis-lock'),
    // A project's own module often has this name too, but exports other names.
    imports: /\bredis_lock\.(Lock\(|django_cache\b)/,
    on: 'managed',
    knowsSentinel: true,
    files: ['python_redis_lock_worker.py', 'redis_client.py'],
    variants: [{ name: 'renewing', sign: /auto_renewal\s*=\s*True/ }],
  },
  {
    name: 'pals',
    title: 'PALs',
    ...inPython('pals'),
    on: 'postgresql',
    files: ['pals_worker.py'],
    clients: PSYCOPG,
  },
  {
    name: 'sqlalchemy-dlock',
    title: 'sqlalchemy-dlock',
    ...inPython('sqlalchemy-dlock', 'sqlalchemy_dlock'),
    on: 'postgresql',
    files: ['sqlalchemy_dlock_worker.py'],
    clients: PSYCOPG,
  },
  {
    name: 'redis-py',
    title: 'redis-py',
    ...REDIS_PY,
    locks: { test: (text) => REDIS_LOCK.test(text) && !ASYNCIO_LOCK.test(text) },
    files: ['redis_py_worker.py', 'redis_client.py'],
    variants: [RENEWS_IN_PYTHON],
  },
  {
    name: 'redis-py-asyncio',
    title: 'redis-py (asyncio)',
    ...REDIS_PY,
    locks: { test: (text) => REDIS_LOCK.test(text) && ASYNCIO_LOCK.test(text) },
    files: ['redis_py_asyncio_worker.py', 'redis_client.py'],
    variants: [RENEWS_IN_PYTHON],
  },
  {
    name: 'kazoo',
    title: 'kazoo',
    ...inPython('kazoo'),
    // The locks of `threading` and `asyncio` take no argument.
    locks: {
      test: (text) =>
        /kazoo|zookeeper|zk/i.test(text) && /\.Lock\(\s*[^\s)]|\bkazoo\.recipe\.lock\b/.test(text),
    },
    on: 'zookeeper',
    files: ['kazoo_worker.py'],
    variants: [{ name: 'listening', sign: /\.add_listener\b/ }],
  },
  {
    name: 'redsync',
    title: 'redsync',
    ...inGo('github.com/go-redsync/redsync/v4'),
    on: 'independent',
    files: ['redsync.go', 'pool-go-redis.go'],
    variants: [{ name: 'renewing', sign: /\.Extend(Context)?\(/ }],
    clients: [...GO_REDIS, 'github.com/gomodule/redigo'],
  },
  {
    name: 'redislock',
    title: 'bsm/redislock',
    ...inGo('github.com/bsm/redislock'),
    on: 'managed',
    files: ['redislock.go'],
    variants: [{ name: 'renewing', sign: /\.Refresh\(/ }],
    clients: GO_REDIS,
  },
  {
    name: 'rueidislock',
    title: 'rueidislock',
    ...inGo('github.com/redis/rueidis'),
    locks: /\brueidislock\.NewLocker\(/,
    on: 'managed',
    files: ['rueidislock.go'],
  },
  {
    name: 'etcd-concurrency',
    title: 'etcd `concurrency`',
    ...inGo('go.etcd.io/etcd/client/v3', /\/etcd\/client\/?v3\/concurrency"/),
    locks: /\bconcurrency\.New(Mutex|Locker)\(/,
    on: 'etcd',
    files: ['etcd.go'],
    variants: [{ name: 'listening', sign: /\b(s|\w*[sS]ess\w*)\.Done\(\)/ }],
  },
  {
    name: 'go-zookeeper',
    title: 'go-zookeeper',
    ...inGo('github.com/go-zookeeper/zk', /\/go-zookeeper\/zk"/),
    locks: /\bzk\.NewLock\(/,
    on: 'zookeeper',
    files: ['zookeeper.go'],
    variants: [{ name: 'listening', sign: /\bzk\.StateDisconnected\b/ }],
  },
  {
    name: 'consul-api',
    title: "Consul's API",
    ...inGo('github.com/hashicorp/consul/api'),
    locks: { test: (text) => /consul/i.test(text) && /\.Lock(Key|Opts)\(/.test(text) },
    on: 'consul',
    files: ['consul.go'],
  },
  {
    name: 'client-go',
    title: 'client-go',
    ...inGo('k8s.io/client-go'),
    locks: /\bleaderelection\.(RunOrDie|NewLeaderElector)\(/,
    on: 'kubernetes',
    files: ['client-go.go'],
  },
  {
    name: 'goose',
    title: 'goose',
    ...inGo('github.com/pressly/goose/v3'),
    locks: /\.NewPostgres(Session|Table)Locker\(/,
    on: 'postgresql',
    files: ['goose.go'],
    variants: [{ name: 'table', sign: /\.NewPostgresTableLocker\(/, program: 'goose-table.go' }],
    clients: ['github.com/jackc/pgx/v5', 'github.com/lib/pq'],
  },
  {
    name: 'redisson',
    title: 'Redisson',
    ...inJava('org.redisson', 'redisson', 'redisson-spring-boot-starter'),
    on: 'managed',
    knowsSentinel: true,
    files: ['RedissonWorker.java'],
    variants: [{ name: 'fenced', sign: /\.getFencedLock\(/, program: 'RedissonFencedWorker.java' }],
  },
  {
    name: 'shedlock',
    title: 'ShedLock',
    ...inJava('net.javacrumbs.shedlock.provider.jdbctemplate', 'shedlock-provider-jdbc-template'),
    on: 'postgresql',
    files: ['ShedLockWorker.java'],
    clients: ['postgresql'],
  },
  {
    name: 'spring-integration',
    title: 'Spring Integration',
    ...inJava('org.springframework.integration.redis', 'spring-integration-redis'),
    locks: /\bRedisLockRegistry\(/,
    on: 'managed',
    files: ['SpringWorker.java'],
    variants: [
      {
        name: 'renewing',
        sign: /\.setRenewalTaskScheduler\(/,
        program: 'SpringRenewingWorker.java',
      },
    ],
  },
  {
    name: 'spring-integration-jdbc',
    title: 'Spring Integration JDBC',
    ...inJava('org.springframework.integration.jdbc', 'spring-integration-jdbc'),
    locks: /\bJdbcLockRegistry\(/,
    on: 'postgresql',
    files: ['SpringJdbcWorker.java'],
    clients: ['postgresql'],
  },
  {
    name: 'curator',
    title: 'Curator',
    ...inJava('org.apache.curator', 'curator-recipes'),
    locks: /\bInterProcessMutex\(/,
    on: 'zookeeper',
    files: ['CuratorWorker.java'],
    variants: [{ name: 'listening', sign: /\.getConnectionStateListenable\(/ }],
  },
  {
    name: 'rslock',
    title: 'rslock',
    language: 'Rust',
    packages: ['rslock'],
    imports: /\brslock::/,
    on: 'independent',
    files: ['rslock.rs'],
  },
];

/** The files of a library's program, beginning with the one to start, and its arguments. */
export const programOf = ({ files }: Library, variant: Variant | undefined) => {
  if (variant?.program === undefined) {
    // A variant with other servers differs in nothing else.
    return { files, words: variant && !variant.on ? [variant.name] : [] };
  }
  // A class in Java reuses the connection of the usual one, whereas Go allows only one `main`.
  const others = variant.program.endsWith('.java') ? files : files.slice(1);
  return { files: [variant.program, ...others] as const, words: [] };
};
