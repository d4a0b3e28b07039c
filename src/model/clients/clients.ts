/** The client libraries whose failovers bench/failover-clients measures. */

export type ClientId =
  | 'ioredis'
  | 'node-redis'
  | 'redis-py'
  | 'go-redis'
  | 'lettuce'
  | 'redisson'
  | 'bullmq'
  | 'bull'
  | 'celery'
  | 'celery-results'
  | 'rq'
  | 'dramatiq'
  | 'asynq'
  | 'django-cache'
  | 'django-redis'
  | 'flask-caching'
  | 'node-postgres'
  | 'sqlalchemy'
  | 'sqlalchemy-asyncpg'
  | 'asyncpg'
  | 'pgx'
  | 'hikaricp';

export const CLIENTS: Record<ClientId, { title: string; product: 'redis' | 'postgresql' }> = {
  ioredis: { title: 'ioredis', product: 'redis' },
  'node-redis': { title: 'node-redis', product: 'redis' },
  'redis-py': { title: 'redis-py', product: 'redis' },
  'go-redis': { title: 'go-redis', product: 'redis' },
  lettuce: { title: 'Lettuce', product: 'redis' },
  redisson: { title: 'Redisson', product: 'redis' },
  bullmq: { title: 'BullMQ', product: 'redis' },
  bull: { title: 'Bull', product: 'redis' },
  celery: { title: 'Celery', product: 'redis' },
  'celery-results': { title: "Celery's result backend", product: 'redis' },
  rq: { title: 'RQ', product: 'redis' },
  dramatiq: { title: 'Dramatiq', product: 'redis' },
  asynq: { title: 'asynq', product: 'redis' },
  'django-cache': { title: "Django's RedisCache", product: 'redis' },
  'django-redis': { title: 'django-redis', product: 'redis' },
  'flask-caching': { title: 'Flask-Caching', product: 'redis' },
  'node-postgres': { title: 'node-postgres', product: 'postgresql' },
  sqlalchemy: { title: 'SQLAlchemy', product: 'postgresql' },
  'sqlalchemy-asyncpg': { title: 'SQLAlchemy with asyncpg', product: 'postgresql' },
  asyncpg: { title: 'asyncpg', product: 'postgresql' },
  pgx: { title: 'pgx', product: 'postgresql' },
  hikaricp: { title: 'HikariCP', product: 'postgresql' },
};

/** `single` is a server without a replica. */
export type Setup = 'managed' | 'sentinel' | 'cluster' | 'postgresql' | 'single';
