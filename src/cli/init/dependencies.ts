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
  readonly hasMongo: boolean;
}

/** A project with both drivers mostly offers a choice, and the test can do a little more with SQL. */
export const isOnMongo = ({ sql, hasMongo }: Servers): boolean => hasMongo && sql === undefined;

export const hasAnyServer = ({ sql, hasRedis, hasMongo }: Servers): boolean =>
  sql !== undefined || hasRedis || hasMongo;

const POSTGRESQL =
  /^(pg|pgx|pq|postgres(ql)?|postgrex|pg-promise|psycopg[\w-]*|asyncpg|npgsql|(tokio|deadpool)-postgres|(ext-pdo_)?pgsql|postgis|r2dbc-postgresql)$/;
const MYSQL = /^(mysql[\w-]*|pymysql|mariadb(-java-client)?|r2dbc-(mysql|mariadb)|trilogy|myxql)$/;
const REDIS =
  /^(ioredis|([\w-]+[-_])?redis|redisson[\w-]*|predis|jedis|redigo|bull(mq)?|bee-queue|sidekiq|resque|(django[-_])?rq|asynq|redis-(rs|session|client|store|rails|om)[\w-]*|redix|valkey|stackexchangeredis)$/;
const MONGO =
  /^(mongo(ose|id|engine|-driver)?|([\w-]+-)?(mongodb|pymongo|mongoengine)|mongodb-?driver[\w-]*|motor|beanie)$/;

const serversAmong = (names: readonly string[]): Servers => {
  const has = (library: RegExp): boolean => names.some((name) => library.test(name));
  const mysql = has(MYSQL) ? 'mysql' : undefined;
  return {
    sql: has(POSTGRESQL) ? 'postgresql' : mysql,
    hasRedis: has(REDIS),
    hasMongo: has(MONGO),
  };
};

export const serversIn = (files: ProjectFiles): Servers => {
  // Prisma brings its own drivers, and names the database in its schema.
  const [, provider = ''] =
    /datasource[^}]*provider\s*=\s*"(\w+)"/.exec(files.read('prisma/schema.prisma')) ?? [];
  return serversAmong([provider, ...dependenciesIn(files)]);
};

const SETTINGS_FILE = /(^|\/)((docker-)?compose[\w.-]*\.ya?ml|\.env[\w.-]*)$/;
const SERVER_IN_SETTINGS =
  /^[ \t]*(?:image: *["']?(?:\S*\/)?|(?:DB_CONNECTION|DATABASE_URL)=["']?)([a-z]+)/gm;

/**
 * A driver may come with the language, as in PHP. So if the dependencies show no database, the
 * images of the compose files and the `.env` files decide.
 */
export const withConfiguredServers = (servers: Servers, project: ProjectFiles): Servers => {
  if (servers.sql || servers.hasMongo) return servers;
  const settings = project
    .list(1)
    .filter((path) => SETTINGS_FILE.test(path))
    .map(project.read);
  const configured = serversAmong(
    [...settings.join('\n').matchAll(SERVER_IN_SETTINGS)].map(([, name = '']) => name),
  );
  return { ...configured, hasRedis: servers.hasRedis || configured.hasRedis };
};

const NODE_SERVER =
  /^(express|fastify|koa|hono|restify|@hapi\/hapi|@(nestjs|adonisjs)\/core|@prisma\/client)$/;

/** Whether its `package.json` is that of a service, and not that of a frontend or of tools. */
export const isNodeService = (files: ProjectFiles): boolean =>
  [...packageSectionIn(files, 'dependencies').keys()].some((name) =>
    [NODE_SERVER, POSTGRESQL, MYSQL, REDIS, MONGO].some((library) => library.test(name)),
  );

export const isSpringBoot = (files: ProjectFiles): boolean =>
  dependenciesIn(files).some((name) => name.startsWith('spring-boot'));
