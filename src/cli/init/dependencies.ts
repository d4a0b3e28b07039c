/**
 * Reads the names of the libraries on which a project depends, in any of the usual languages. They
 * tell `init` which servers and which job queue the application uses.
 */

import type { Database } from '../../model/data.ts';
import { manifestsIn } from '../../testbed/manifests.ts';
import { type ProjectFiles, packageSectionIn } from '../../testbed/project-files.ts';

/** The words in all of the project's lists of dependencies. */
export const dependenciesIn = (files: ProjectFiles): string[] =>
  manifestsIn(files).flatMap(({ words }) => words);

export interface Servers {
  readonly sql: 'postgresql' | 'mysql' | undefined;
  readonly hasRedis: boolean;
  readonly hasMongo: boolean;
  /** Its Redis is found through Sentinel. */
  readonly hasSentinel?: boolean;
  /** Set if `sql` is only a guess: the file that names DATABASE_URL, but no product. */
  readonly guessedFrom?: string;
}

/** A project with both drivers mostly offers a choice, and the test can do a little more with SQL. */
export const isOnMongo = ({ sql, hasMongo }: Servers): boolean => hasMongo && sql === undefined;

export const hasAnyServer = ({ sql, hasRedis, hasMongo }: Servers): boolean =>
  sql !== undefined || hasRedis || hasMongo;

const POSTGRESQL =
  /^(pg|pgx|pq|postgres(ql)?|postgrex|pg-promise|slonik|@[\w-]+\/(postgres(ql)?|adapter-pg)|psycopg[\w-]*|pg8000|pygresql|aiopg|asyncpg|npgsql|(tokio|deadpool)-postgres|(ext-pdo_)?pgsql|postgis|pgvector|timescaledb|r2dbc-postgresql|pg-boss|graphile-worker|procrastinate)$/;
const MYSQL =
  /^(mysql[\w-]*|@[\w-]+\/(mysql|mariadb)|(py|aio)mysql|asyncmy|mariadb(-java-client)?|r2dbc-(mysql|mariadb)|trilogy|myxql)$/;
/** Clients and adapters, such as `aioredis`, `@keyv/redis` and `spring-boot-starter-data-redis`. */
const NAMED_AFTER_REDIS =
  /(^|[-_/@])(io|aio|a|co|p|k|hi|php|stackexchange)?(redis(son)?|valkey|redlock)([-_/]|$)/;
const OTHER_REDIS_CLIENT = /^(jedis|lettuce-core|redigo|rueidis|redix|redsync)$/;
/** Queues, caches and the like that work only with Redis, and bring its client along. */
const BUILT_ON_REDIS =
  /(^|[-_/])(bull(mq)?|bee-queue|kue|rsmq|sidekiq|resque|rq2?|arq|saq|streaq|tasktiger|redbeat|cacheops|asynq|exq)([-_]|$)|^(horizon|walrus|pottery)$/;
/** These stand in for a Redis, describe its types, reach a hosted one over HTTP, or test it. */
const NEEDS_NO_REDIS = /mock|fake|stub|instrumentation|upstash|^@?types[-/]|^redlock-chaos$/;

const needsRedis = (name: string): boolean =>
  [NAMED_AFTER_REDIS, OTHER_REDIS_CLIENT, BUILT_ON_REDIS].some((sign) => sign.test(name)) &&
  !NEEDS_NO_REDIS.test(name);

const MONGO =
  /^(mongo(ose|id|engine|-driver)?|([\w-]+-)?(mongodb|pymongo|mongoengine)|mongodb-?driver[\w-]*|motor|beanie)$/;

const DRIVERS = [
  ['postgresql', POSTGRESQL],
  ['mysql', MYSQL],
  ['mongodb', MONGO],
] as const;

/** The databases to which these names of libraries or products belong. */
export const databasesAmong = (names: readonly string[]): Database[] =>
  DRIVERS.filter(([, driver]) => names.some((name) => driver.test(name))).map(([name]) => name);

export const serversAmong = (names: readonly string[]): Servers => {
  const databases = databasesAmong(names);
  return {
    sql: databases.find((database) => database !== 'mongodb'),
    hasRedis: names.some(needsRedis),
    hasMongo: databases.includes('mongodb'),
  };
};

/** The dependencies, with the database of Prisma, which brings its own drivers. */
export const librariesIn = (files: ProjectFiles): string[] => {
  const [, provider = ''] =
    /datasource[^}]*provider\s*=\s*"(\w+)"/.exec(files.read('prisma/schema.prisma')) ?? [];
  return [provider, ...dependenciesIn(files)];
};

export const serversIn = (files: ProjectFiles): Servers => serversAmong(librariesIn(files));

export const NODE_SERVER =
  /^(express|fastify|koa|hono|restify|@hapi\/hapi|@(nestjs|adonisjs)\/core)$/;

/** Whether its `package.json` is that of a service, and not that of a frontend or of tools. */
export const isNodeService = (files: ProjectFiles): boolean =>
  [...packageSectionIn(files, 'dependencies').keys()].some(
    (name) =>
      NODE_SERVER.test(name) || name === '@prisma/client' || hasAnyServer(serversAmong([name])),
  );

export const isSpringBoot = (files: ProjectFiles): boolean =>
  dependenciesIn(files).some((name) => name.startsWith('spring-boot'));
