/** Serves the cases. Usage: box-office.ts SUITE STAGE [migrate] */
import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import pg from 'pg';
import { type Handler, isRefusal, SHOWS, type Stores, TABLES } from './case.ts';
import { formsOf, type Stage, type Suite } from './forms.ts';

const { DATABASE_URL, MONGODB_URL, REDIS_URL = '', PORT } = process.env;
const [suite, stage, task] = process.argv.slice(2);
const forms = formsOf(suite as Suite, stage as Stage);
const pool = DATABASE_URL ? new pg.Pool({ connectionString: DATABASE_URL }) : undefined;
const mongo = MONGODB_URL
  ? await (await import('mongodb')).MongoClient.connect(MONGODB_URL)
  : undefined;
const logError = (error: unknown) => process.stderr.write(`${error}\n`);
pool?.on('error', logError);

/** WATCH belongs to a connection, so no two requests may share one. */
const idleRedis: Redis[] = [];

const run = async (handler: Handler, withNames: (text: string) => string): Promise<unknown> => {
  const connection = await pool?.connect();
  const redis = idleRedis.pop() ?? new Redis(REDIS_URL, { lazyConnect: true });
  const session = mongo?.startSession();
  const sql = async (text: string): Promise<number> => {
    const result = await connection?.query(withNames(text));
    return Number(result?.rows[0] ? Object.values(result.rows[0])[0] : result?.rowCount);
  };
  const row = async (text: string) => (await connection?.query(withNames(text)))?.rows[0];
  const [shows, tickets] = ['@shows', '@tickets'].map((name) =>
    mongo?.db().collection(withNames(name)),
  );
  const stores = { sql, row, redis, shows, tickets, own: { session }, key: withNames('@key') };
  try {
    return await handler(stores as unknown as Stores);
  } finally {
    connection?.release();
    idleRedis.push(redis);
    await session?.endSession();
  }
};

if (task === 'migrate') {
  for (const { setup = '', prepare, withNames } of forms) {
    await pool?.query(withNames(`${TABLES}; ${setup}`));
    if (mongo) await run(({ shows }) => shows.insertMany(SHOWS), withNames);
    if (prepare) await run(prepare, withNames);
  }
  process.exit();
}

const routes = forms.flatMap(({ routes: own, withNames }) =>
  own.map((route) => ({ ...route, withNames })),
);

const statusOf = async (url: string | undefined): Promise<number> => {
  const route = routes.find(({ path }) => path === url);
  if (!route) return 404;
  try {
    const result = await run(route.handler, route.withNames);
    return isRefusal(result) ? result : 200;
  } catch (error) {
    logError(error);
    return 500;
  }
};

createServer(async ({ url }, response) => response.writeHead(await statusOf(url)).end()).listen(
  Number(PORT),
  '127.0.0.1',
);
