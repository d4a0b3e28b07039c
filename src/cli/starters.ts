/** The table of starters, which `redlock-chaos init NAME` copies from `starters/`. */

/** The titles of the groups of `init --help`, in their order. */
export const STARTER_GROUPS = {
  application: 'Small applications with a bug to find',
  job: 'Workers, queues and scheduled jobs',
  redis: 'A lock on Redis, in your language',
  server: 'A lock on another server',
  kind: 'Other kinds of lock',
  election: 'Leader election on Kubernetes',
} as const;

export interface Starter {
  /** Its folder in `starters/`. Default: the starter's own name. */
  readonly folder?: string;
  /** The files to copy. They keep their relative paths. */
  readonly files: readonly string[];
  readonly group: keyof typeof STARTER_GROUPS;
  /** What it is, in a few words that fit on one line of `init --help`. */
  readonly summary: string;
  /** The shell command that installs its dependencies or builds it. May be empty. */
  readonly prepare: string;
  /** A note on where to get a server that Linux distributions do not package. */
  readonly servers?: string;
  /** The arguments of `test` and `run`. */
  readonly run: string;
  /**
   * Only for an application with a deliberate bug: the text that introduces the bug. Such a starter
   * has its options in a configuration file.
   */
  readonly lesson?: string;
}

const program = (command: string, on = 'single'): string => `--on ${on} -- ${command}`;
const GO = 'go mod init worker; go mod tidy && go build -o worker .';
const API_SERVER = `Without Docker, the test needs etcd and kube-apiserver on the PATH.
kube-apiserver comes from https://kubernetes.io/releases/download, or from conda-forge's package kubernetes-server.`;
const MAVEN = 'mvn -q compile dependency:copy-dependencies';
const java = (main: string): string => `java -cp 'target/classes:target/dependency/*' ${main}`;
const CLIENT_GO = 'go mod tidy && go build -o worker .    # the first build takes some minutes';

export const STARTERS: Readonly<Record<string, Starter>> = {
  python: {
    files: ['worker.py', 'async_worker.py'],
    group: 'redis',
    summary: "Python with redis-py's lock, in threads and with asyncio",
    prepare: 'pip install redis',
    run: program('python worker.py'),
  },
  node: {
    files: ['worker.mjs'],
    group: 'redis',
    summary: 'Node.js with ioredis and redis-semaphore',
    prepare: 'npm install ioredis redis-semaphore',
    run: program('node worker.mjs'),
  },
  go: {
    files: ['worker.go'],
    group: 'redis',
    summary: 'Go with go-redis and redislock',
    prepare: GO,
    run: program('./worker'),
  },
  etcd: {
    files: ['worker.go'],
    group: 'server',
    summary: "etcd, in Go with etcd's own client",
    prepare: GO,
    run: program('./worker', 'etcd'),
  },
  cluster: {
    files: ['worker.py'],
    group: 'server',
    summary: "Redis Cluster, in Python with redis-py's lock",
    prepare: 'pip install redis',
    run: program('python worker.py', 'cluster'),
  },
  postgres: {
    files: ['worker.py'],
    group: 'server',
    summary: "PostgreSQL's advisory locks, in Python with psycopg",
    prepare: "pip install 'psycopg[binary]'",
    run: program('python worker.py', 'postgresql'),
  },
  zookeeper: {
    folder: 'libraries/python',
    files: ['kazoo_worker.py', 'protocol.py'],
    group: 'server',
    summary: "ZooKeeper, in Python with kazoo's lock",
    prepare: 'pip install kazoo',
    run: program('python kazoo_worker.py', 'zookeeper'),
  },
  consul: {
    files: ['worker.sh'],
    group: 'server',
    summary: 'Consul, in a shell script with its lock command',
    prepare: 'chmod +x worker.sh',
    run: program('./worker.sh', 'consul'),
  },
  'leader-election': {
    folder: 'kubernetes',
    files: ['worker.go', 'go.mod', 'woken-leader.yaml'],
    group: 'election',
    summary: 'Go with client-go, releasing the Lease after work',
    prepare: CLIENT_GO,
    servers: API_SERVER,
    run: program('./worker', 'kubernetes'),
  },
  'leader-election-python': {
    folder: 'kubernetes',
    files: ['worker.py', 'woken-leader.yaml'],
    group: 'election',
    summary: "Python with Kubernetes' client and a Lease",
    prepare: 'pip install kubernetes',
    servers: API_SERVER,
    run: program('python worker.py', 'kubernetes'),
  },
  kubernetes: {
    files: ['worker.go', 'go.mod', 'api-server.sh', 'kubeconfig.yml'],
    group: 'election',
    summary: 'Go with client-go, on an API server that you start',
    prepare: 'go mod tidy && go build -o worker .    # it also needs etcd and kube-apiserver',
    run: "--server 'sh api-server.sh {host} {port} {folder}' --env 'KUBECONFIG=@kubeconfig.yml' -- ./worker",
  },
  java: {
    files: ['pom.xml', 'src/main/java/Worker.java'],
    group: 'redis',
    summary: 'Java with Redisson',
    prepare: MAVEN,
    run: program(java('Worker')),
  },
  rust: {
    files: ['Cargo.toml', 'src/main.rs'],
    group: 'redis',
    summary: 'Rust with the redis crate',
    prepare: 'cargo build --release',
    run: program('target/release/worker'),
  },
  ruby: {
    files: ['worker.rb'],
    group: 'redis',
    summary: 'Ruby with the redis gem',
    prepare: 'gem install redis',
    run: program('ruby worker.rb'),
  },
  php: {
    files: ['worker.php'],
    group: 'redis',
    summary: "PHP with Symfony's Lock and Predis",
    prepare: 'composer require symfony/lock predis/predis',
    run: program('php worker.php'),
  },
  predis: {
    files: ['worker.php'],
    group: 'redis',
    summary: 'PHP with Predis alone',
    prepare: 'composer require predis/predis',
    run: program('php worker.php'),
  },
  shell: {
    files: ['worker.sh'],
    group: 'redis',
    summary: 'A shell script with redis-cli',
    prepare: 'chmod +x worker.sh',
    run: program('./worker.sh'),
  },
  payment: {
    files: ['worker.py'],
    group: 'job',
    summary: 'A Python worker that pays with and without an idempotency key',
    prepare: 'pip install redis',
    run: program('python worker.py'),
  },
  queue: {
    files: ['worker.mjs'],
    group: 'job',
    summary: 'A Node.js worker for a BullMQ queue on Redis',
    prepare: 'npm install bullmq ioredis',
    run: program('node worker.mjs'),
  },
  semaphore: {
    files: ['lock.mjs'],
    group: 'kind',
    summary: 'A semaphore on Redis, in Node.js with redis-semaphore',
    prepare: 'npm install ioredis redis-semaphore',
    run: '--on single --lock ./lock.mjs',
  },
  curator: {
    files: ['pom.xml', 'src/main/java/Worker.java'],
    group: 'kind',
    summary: 'A semaphore on ZooKeeper, in Java with Curator',
    prepare: MAVEN,
    run: program(java('Worker'), 'zookeeper'),
  },
  'read-write': {
    folder: 'java',
    files: ['pom.xml', 'src/main/java/ReadWrite.java'],
    group: 'kind',
    summary: 'A read-write lock on Redis, in Java with Redisson',
    prepare: MAVEN,
    run: program(java('ReadWrite')),
  },
  reentrant: {
    folder: 'java',
    files: ['pom.xml', 'src/main/java/Reentrant.java'],
    group: 'kind',
    summary: 'A reentrant lock on Redis, in Java with Redisson',
    prepare: MAVEN,
    run: `--reentrant ${program(java('Reentrant'))}`,
  },
  election: {
    folder: 'kubernetes',
    files: ['election.go', 'go.mod'],
    group: 'election',
    summary: 'Go with client-go, never releasing the Lease',
    prepare: CLIENT_GO,
    servers: API_SERVER,
    run: `--leader ${program('./worker', 'kubernetes')}`,
  },
  'once-per': {
    folder: 'shedlock',
    files: ['pom.xml', 'src/main/java/Worker.java'],
    group: 'job',
    summary: 'A scheduled job in Java, with ShedLock on PostgreSQL',
    prepare: MAVEN,
    run: `--once-per 3s ${program(java('Worker'), 'postgresql')}`,
  },
  checkout: {
    files: ['shop.py', 'redlock-chaos.yaml'],
    group: 'application',
    summary: 'A Python shop with a lock in Redis and its stock in PostgreSQL',
    prepare: "pip install redis 'psycopg[binary]'",
    run: '',
    lesson:
      'The shop can sell one unit twice. The test finds that by comparing two requests\nat once with the same two one after the other. To fix it, follow the comment in\nthe function `buy`. The shop also sets no timeouts, so its requests hang in some\nfailovers. `report` with the number of that problem prints the lines for it.',
  },
  wallet: {
    files: [
      'wallet.mts',
      'defences.mts',
      'lock.mts',
      'redis.mts',
      'etcd.mts',
      'zookeeper.mts',
      'consul.mts',
      'advisory.mts',
      'redlock-chaos.yaml',
    ],
    group: 'application',
    summary: 'A TypeScript wallet on Redis, etcd, ZooKeeper, Consul or PostgreSQL',
    prepare: 'npm install ioredis node-zookeeper-client pg redis-semaphore tsx',
    run: '',
    lesson:
      'The wallet loses a withdrawal if a failover or a pause takes its lock away\nbetween the read and the write. To fix it, test again with --env DEFENCE=version.\nThe file defences.mts has the other defences, and says which of them are safe.\n\nThe lock is in Redis. To move it, add --on etcd, --on zookeeper or --on consul,\nwhere --env DEFENCE=token-fence uses the token of that server. --on postgresql\ntakes an advisory lock, and --env DEFENCE=xact-lock puts it in the transaction.',
  },
  compose: {
    files: [
      'compose.yaml',
      'Dockerfile',
      'package.json',
      'web.js',
      'worker.js',
      'servers.js',
      'migrate.js',
      'redlock-chaos.yaml',
    ],
    group: 'application',
    summary: 'A Node.js shop in containers, with a worker, Redis and PostgreSQL',
    prepare: '',
    run: '',
    lesson:
      'Two workers can ship two orders, and take only one unit from the stock. The test\nfinds that by comparing two requests at once, and their jobs, with the same two\none after the other. To fix it, add FOR UPDATE to the query that reads the stock\nin worker.js, and test again.',
  },
  module: {
    files: ['lock.mjs'],
    group: 'redis',
    summary: 'A JavaScript module that wraps a Redlock library',
    prepare: 'npm install ioredis @sesamecare-oss/redlock',
    run: '--lock ./lock.mjs',
  },
};
