/** The programs of this benchmark: the starter `wallet`, and the same wallet with five libraries. */
import type { Recipe } from '../harness/build-worker.ts';

export interface Wallet {
  readonly recipe: Recipe;
  /** The version of its lock library. */
  readonly version: string;
}

export interface Library extends Wallet {
  readonly name: string;
  readonly title: string;
  readonly usage: string;
  readonly on: 'single' | 'independent';
  /** Whether it renews the lease while the holder works. */
  readonly renews: boolean;
}

const NODE_CLIENTS = { ioredis: '5.11.1', pg: '8.23.1' };
const NODE_SOURCES = ['wallet.mjs', 'ioredis-clients.mjs'];
const STARTER_MODULES = ['defences', 'lock', 'redis', 'etcd', 'zookeeper', 'consul', 'advisory'];

export const STARTER: Wallet = {
  version: '5.8.0',
  recipe: {
    sources: ['wallet/wallet.mts', ...STARTER_MODULES.map((name) => `wallet/${name}.mts`)],
    package: 'redis-semaphore',
    with: { ...NODE_CLIENTS, 'node-zookeeper-client': '1.1.3', tsx: '4.23.18' },
  },
};

export const LIBRARIES: readonly Library[] = [
  {
    name: 'node-redlock',
    title: 'node-redlock',
    version: '5.0.0-beta.2',
    usage: '`using()`, and a check of its signal',
    on: 'independent',
    renews: true,
    recipe: {
      sources: ['redlock-wallet.mjs', ...NODE_SOURCES],
      package: 'redlock',
      with: NODE_CLIENTS,
    },
  },
  {
    name: 'redis-semaphore',
    title: 'redis-semaphore',
    version: '5.8.0',
    usage: '`Mutex`, and a check of `isAcquired`',
    on: 'single',
    renews: true,
    recipe: {
      sources: ['redis-semaphore-wallet.mjs', ...NODE_SOURCES],
      package: 'redis-semaphore',
      with: NODE_CLIENTS,
    },
  },
  {
    name: 'redis-py',
    title: 'redis-py',
    version: '8.2.1',
    usage: '`with client.lock(name, timeout=…)`',
    on: 'single',
    renews: false,
    recipe: {
      sources: ['redis_py_wallet.py'],
      package: 'redis',
      with: { 'psycopg[binary]': '3.3.11' },
    },
  },
  {
    name: 'redsync',
    title: 'redsync',
    version: 'v4.18.1',
    usage: '`Lock()` and `Unlock()`',
    on: 'single',
    renews: false,
    recipe: {
      sources: ['redsync-wallet.go'],
      package: 'github.com/go-redsync/redsync/v4',
      with: { 'github.com/redis/go-redis/v9': 'v9.24.1', 'github.com/jackc/pgx/v5': 'v5.13.0' },
    },
  },
  {
    name: 'redisson',
    title: 'Redisson',
    version: '4.8.0',
    usage: '`RLock.lock()`, with its watchdog',
    on: 'single',
    renews: true,
    recipe: {
      sources: ['RedissonWallet.java', 'RedissonWorker.java'],
      package: 'org.redisson:redisson',
      with: { 'org.slf4j:slf4j-simple': '2.0.17', 'org.postgresql:postgresql': '42.7.8' },
    },
  },
];
