/**
 * Reads the names of the libraries on which a project depends, in any of the usual languages. They
 * tell `init` which servers and which job queue the application uses.
 */

import { manifestsIn } from '../../testbed/manifests.ts';
import { type ProjectFiles, packageSectionIn } from '../../testbed/project-files.ts';

/** The words in all of the project's lists of dependencies. */
export const dependenciesIn = (files: ProjectFiles): string[] =>
  manifestsIn(files).flatMap(({ words }) => words);

export interface Servers {
  readonly sql: 'postgresql' | 'mysql' | undefined;
  readonly hasRedis: boolean;
}

const POSTGRESQL =
  /^(pg|pgx|pq|postgres(ql)?|postgrex|pg-promise|psycopg[\w-]*|asyncpg|r2dbc-postgresql)$/;
const MYSQL = /^(mysql[\w-]*|pymysql|mariadb(-java-client)?|r2dbc-(mysql|mariadb)|trilogy|myxql)$/;
const REDIS =
  /^(ioredis|([\w-]+[-_])?redis|redisson[\w-]*|predis|jedis|redigo|bull(mq)?|bee-queue|sidekiq|resque|(django[-_])?rq|asynq)$/;

export const serversIn = (files: ProjectFiles): Servers => {
  // Prisma brings its own drivers, and names the database in its schema.
  const [, provider = ''] =
    /datasource[^}]*provider\s*=\s*"(\w+)"/.exec(files.read('prisma/schema.prisma')) ?? [];
  const names = [provider, ...dependenciesIn(files)];
  const has = (library: RegExp): boolean => names.some((name) => library.test(name));
  const mysql = has(MYSQL) ? 'mysql' : undefined;
  return { sql: has(POSTGRESQL) ? 'postgresql' : mysql, hasRedis: has(REDIS) };
};

const NODE_SERVER =
  /^(express|fastify|koa|hono|restify|@hapi\/hapi|@(nestjs|adonisjs)\/core|@prisma\/client)$/;

/** Whether its `package.json` is that of a service, and not that of a frontend or of tools. */
export const isNodeService = (files: ProjectFiles): boolean =>
  [...packageSectionIn(files, 'dependencies').keys()].some((name) =>
    [NODE_SERVER, POSTGRESQL, MYSQL, REDIS].some((library) => library.test(name)),
  );

export const isSpringBoot = (files: ProjectFiles): boolean =>
  dependenciesIn(files).some((name) => name.startsWith('spring-boot'));
