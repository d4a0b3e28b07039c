/**
 * Recognises the stack frames of installed packages. An ORM or a database driver only passes a
 * query on, so its frames do not show where the mistake is.
 */

import type { Frame } from './frames.ts';

/** Rails shortens the path of a gem to `name (1.2.3) lib/file.rb`. */
const INSTALLED = /^(?:.*\/)?(?:site-packages|dist-packages|node_modules|gems)\/(.+)|^(\S+ \(\d.+)/;
const OF_RUNTIME = /^(?:node:|<)|\/lib(?:64)?\/(?:python\d[\d.]*|ruby)\//;

/**
 * The libraries must be listed, because two queries take different ways through an ORM, and so
 * their stacks do not show where the ORM ends. If a library is missing here, a finding shows some
 * of its frames, which are correct but say little.
 */
const LIBRARIES =
  `django rest_framework sqlalchemy sqlmodel peewee tortoise psycopg psycopg2 asyncpg
  pymysql MySQLdb redis django_redis asgiref starlette fastapi uvicorn anyio flask werkzeug gunicorn
  celery sentry_sdk pg postgres mysql mysql2 ioredis @redis knex sequelize @sequelize typeorm
  drizzle-orm kysely @prisma @mikro-orm express router fastify koa @nestjs activerecord activemodel
  activesupport actionpack actionview railties rack puma sequel sidekiq java javax jakarta jdk sun
  kotlin org/springframework org/hibernate org/postgresql org/apache org/jooq org/mariadb org/redisson
  com/mysql com/zaxxer io/lettuce io/netty mongodb mongoose kareem mquery pymongo motor mongoengine
  beanie mongo mongoid com/mongodb`.split(/\s+/);
const LIBRARY = new RegExp(`^(?:${LIBRARIES.join('|')})[-/. ]`);

/** The path from the package's name on. Undefined unless the file is in an installed package. */
export const pathInPackage = ({ path }: Frame): string | undefined => {
  const [, inFolder, shortened] = INSTALLED.exec(path) ?? [];
  return inFolder ?? shortened;
};

export const isOfRuntime = (frame: Frame): boolean =>
  frame.line === 0 || (pathInPackage(frame) === undefined && OF_RUNTIME.test(frame.path));

/** Whether it belongs to a well-known driver, ORM or framework. */
export const isOfLibrary = (frame: Frame): boolean =>
  LIBRARY.test(pathInPackage(frame) ?? frame.path);
