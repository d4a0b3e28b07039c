/** Serves the cases. Usage: box-office.ts SUITE STAGE [migrate] */
import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import pg from 'pg';
import { isRefusal, TABLES } from './case.ts';
import { formsOf, type Stage, type Suite } from './forms.ts';

const { DATABASE_URL, REDIS_URL = '', PORT } = process.env;
const [suite, stage, task] = process.argv.slice(2);
const forms = formsOf(suite as Suite, stage as Stage);
const pool = DATABASE_URL ? new pg.Pool({ connectionString: DATABASE_URL }) : undefined;
const logError = (error: unknown) => process.stderr.write(`${error}\n`);
pool?.on('error', logError);

if (task === 'migrate') {
  for (const { setup = '', withNames } of forms)
    await pool?.query(withNames(`${TABLES}; ${setup}`));
  process.exit();
}

const routes = forms.flatMap(({ routes: own, withNames }) =>
  own.map((route) => ({ ...route, withNames })),
);
/** WATCH belongs to a connection, so no two requests may share one. */
const idleRedis: Redis[] = [];

const statusOf = async (url: string | undefined): Promise<number> => {
  const route = routes.find(({ path }) => path === url);
  if (!route) return 404;
  const connection = await pool?.connect();
  const redis = idleRedis.pop() ?? new Redis(REDIS_URL, { lazyConnect: true });
  const sql = async (text: string): Promise<number> => {
    const result = await connection?.query(route.withNames(text));
    return Number(result?.rows[0] ? Object.values(result.rows[0])[0] : result?.rowCount);
  };
  const row = async (text: string) => (await connection?.query(route.withNames(text)))?.rows[0];
  try {
    const result = await route.handler({ sql, row, redis, key: route.withNames('@key') });
    return isRefusal(result) ? result : 200;
  } catch (error) {
    logError(error);
    return 500;
  } finally {
    connection?.release();
    idleRedis.push(redis);
  }
};

createServer(async ({ url }, response) => response.writeHead(await statusOf(url)).end()).listen(
  Number(PORT),
  '127.0.0.1',
);
