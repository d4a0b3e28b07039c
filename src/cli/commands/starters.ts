/**
 * The table of starters: small example programs with a lock, which `redlock-chaos init NAME` copies
 * from `starters/` into the user's folder. Each entry names the files, and the commands that `init`
 * tells the user to type next.
 */

export interface Starter {
  /** Its folder in `starters/`. Default: the starter's own name. */
  readonly folder?: string;
  /** The files to copy. They keep their relative paths. */
  readonly files: readonly string[];
  /** The client library and lock that it uses, as a phrase for the message of `init`. */
  readonly uses: string;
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
const API_SERVER = `Without Docker it needs etcd and kube-apiserver on the PATH.
kube-apiserver comes from https://kubernetes.io/releases/download, or from conda-forge's package kubernetes-server.`;
const MAVEN = 'mvn -q compile dependency:copy-dependencies';
const java = (main: string): string => `java -cp 'target/classes:target/dependency/*' ${main}`;
const CLIENT_GO = 'go mod tidy && go build -o worker .    # the first build takes some minutes';

export const STARTERS: Readonly<Record<string, Starter>> = {
  python: {
    files: ['worker.py', 'async_worker.py'],
    uses: "redis-py's lock",
    prepare: 'pip install redis',
    run: program('python worker.py'),
  },
  node: {
    files: ['worker.mjs'],
    uses: 'ioredis and redis-semaphore',
    prepare: 'npm install ioredis redis-semaphore',
    run: program('node worker.mjs'),
  },
  go: {
    files: ['worker.go'],
    uses: 'go-redis and redislock',
    prepare: GO,
    run: program('./worker'),
  },
  etcd: {
    files: ['worker.go'],
    uses: "etcd's own client for Go",
    prepare: GO,
    run: program('./worker', 'etcd'),
  },
  cluster: {
    files: ['worker.py'],
    uses: "redis-py's lock on Redis Cluster",
    prepare: 'pip install redis',
    run: program('python worker.py', 'cluster'),
  },
  postgres: {
    files: ['worker.py'],
    uses: "psycopg, and PostgreSQL's advisory locks",
    prepare: "pip install 'psycopg[binary]'",
    run: program('python worker.py', 'postgresql'),
  },
  zookeeper: {
    files: ['worker.py'],
    uses: "kazoo's lock",
    prepare: 'pip install kazoo',
    run: program('python worker.py', 'zookeeper'),
  },
  consul: {
    files: ['worker.sh'],
    uses: '`consul lock`',
    prepare: 'chmod +x worker.sh',
    run: program('./worker.sh', 'consul'),
  },
  'leader-election': {
    folder: 'kubernetes',
    files: ['worker.go', 'go.mod', 'woken-leader.yaml'],
    uses: "client-go's leader election",
    prepare: CLIENT_GO,
    servers: API_SERVER,
    run: program('./worker', 'kubernetes'),
  },
  'leader-election-python': {
    folder: 'kubernetes',
    files: ['worker.py', 'woken-leader.yaml'],
    uses: "a Lease, through Kubernetes' client for Python",
    prepare: 'pip install kubernetes',
    servers: API_SERVER,
    run: program('python worker.py', 'kubernetes'),
  },
  kubernetes: {
    files: ['worker.go', 'go.mod', 'api-server.sh', 'kubeconfig.yml'],
    uses: "client-go's leader election, on an API server of its own",
    prepare: 'go mod tidy && go build -o worker .    # it also needs etcd and kube-apiserver',
    run: "--server 'sh api-server.sh {host} {port} {folder}' --env 'KUBECONFIG=@kubeconfig.yml' -- ./worker",
  },
  java: {
    files: ['pom.xml', 'src/main/java/Worker.java'],
    uses: 'Redisson',
    prepare: MAVEN,
    run: program(java('Worker')),
  },
  rust: {
    files: ['Cargo.toml', 'src/main.rs'],
    uses: 'the crate redis',
    prepare: 'cargo build --release',
    run: program('target/release/worker'),
  },
  ruby: {
    files: ['worker.rb'],
    uses: 'the gem redis',
    prepare: 'gem install redis',
    run: program('ruby worker.rb'),
  },
  php: {
    files: ['worker.php'],
    uses: "Symfony's Lock and Predis",
    prepare: 'composer require symfony/lock predis/predis',
    run: program('php worker.php'),
  },
  predis: {
    files: ['worker.php'],
    uses: 'Predis alone',
    prepare: 'composer require predis/predis',
    run: program('php worker.php'),
  },
  shell: {
    files: ['worker.sh'],
    uses: 'redis-cli',
    prepare: 'chmod +x worker.sh',
    run: program('./worker.sh'),
  },
  payment: {
    files: ['worker.py'],
    uses: "redis-py's lock around a payment",
    prepare: 'pip install redis',
    run: program('python worker.py'),
  },
  queue: {
    files: ['worker.mjs'],
    uses: 'BullMQ',
    prepare: 'npm install bullmq ioredis',
    run: program('node worker.mjs'),
  },
  semaphore: {
    files: ['lock.mjs'],
    uses: "ioredis and redis-semaphore's Semaphore",
    prepare: 'npm install ioredis redis-semaphore',
    run: '--on single --lock ./lock.mjs',
  },
  curator: {
    files: ['pom.xml', 'src/main/java/Worker.java'],
    uses: "Curator's semaphore on ZooKeeper",
    prepare: MAVEN,
    run: program(java('Worker'), 'zookeeper'),
  },
  'read-write': {
    folder: 'java',
    files: ['pom.xml', 'src/main/java/ReadWrite.java'],
    uses: "Redisson's read-write lock",
    prepare: MAVEN,
    run: program(java('ReadWrite')),
  },
  reentrant: {
    folder: 'java',
    files: ['pom.xml', 'src/main/java/Reentrant.java'],
    uses: "Redisson's lock, taken twice",
    prepare: MAVEN,
    run: `--reentrant ${program(java('Reentrant'))}`,
  },
  election: {
    folder: 'kubernetes',
    files: ['election.go', 'go.mod'],
    uses: "client-go's leader election with its defaults",
    prepare: CLIENT_GO,
    servers: API_SERVER,
    run: `--leader ${program('./worker', 'kubernetes')}`,
  },
  'once-per': {
    folder: 'shedlock',
    files: ['pom.xml', 'src/main/java/Worker.java'],
    uses: 'a scheduled job behind ShedLock, on PostgreSQL',
    prepare: MAVEN,
    run: `--once-per 3s ${program(java('Worker'), 'postgresql')}`,
  },
  checkout: {
    files: ['shop.py', 'redlock-chaos.yaml'],
    uses: "redis-py's lock, and its stock in PostgreSQL",
    prepare: "pip install redis 'psycopg[binary]'",
    run: '',
    lesson:
      'It can sell one unit twice. The test finds that by comparing two requests at once with\ntwo in turn. The comment in `buy` has the remedy.',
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
    uses: 'a worker, Redis and PostgreSQL, all in containers',
    prepare: '',
    run: '',
    lesson:
      'Two workers can ship two orders, and take only one unit from the stock. The test finds that by\ncomparing two requests at once, and their jobs, with two in turn. To mend it, add FOR UPDATE to\nthe end of `SELECT units FROM stock …` in worker.js, and test again.',
  },
  module: {
    files: ['lock.mjs'],
    uses: 'ioredis and @sesamecare-oss/redlock',
    prepare: 'npm install ioredis @sesamecare-oss/redlock',
    run: '--lock ./lock.mjs',
  },
};
