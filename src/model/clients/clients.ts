/** The client libraries whose failovers bench/failover-clients measures. */

export type ClientId =
  | 'ioredis'
  | 'node-redis'
  | 'redis-py'
  | 'go-redis'
  | 'lettuce'
  | 'redisson'
  | 'bullmq'
  | 'celery'
  | 'node-postgres'
  | 'sqlalchemy'
  | 'hikaricp';

export const CLIENTS: Record<ClientId, { title: string; product: 'redis' | 'postgresql' }> = {
  ioredis: { title: 'ioredis', product: 'redis' },
  'node-redis': { title: 'node-redis', product: 'redis' },
  'redis-py': { title: 'redis-py', product: 'redis' },
  'go-redis': { title: 'go-redis', product: 'redis' },
  lettuce: { title: 'Lettuce', product: 'redis' },
  redisson: { title: 'Redisson', product: 'redis' },
  bullmq: { title: 'BullMQ', product: 'redis' },
  celery: { title: 'Celery', product: 'redis' },
  'node-postgres': { title: 'node-postgres', product: 'postgresql' },
  sqlalchemy: { title: 'SQLAlchemy', product: 'postgresql' },
  hikaricp: { title: 'HikariCP', product: 'postgresql' },
};

/** `single` is a server without a replica. */
export type Setup = 'managed' | 'sentinel' | 'cluster' | 'postgresql' | 'single';
