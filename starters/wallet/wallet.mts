/**
 * A wallet that takes a lock, and has its balance in PostgreSQL. It has one request,
 * `POST /wallets/1/withdraw?cents=30`. With the argument `migrate`, it creates its table instead.
 */
import { createServer, type IncomingMessage } from 'node:http';
import { DEFENCES, migrate, needsLock } from './defences.mts';
import { noLock, type WithLock } from './lock.mts';

const STATUS = { withdrawn: 200, 'no-funds': 402, conflict: 409 };

if (process.argv[2] === 'migrate') {
  await migrate();
  process.exit();
}

const { DEFENCE = 'lock', PORT } = process.env;
const withdraw = DEFENCES[DEFENCE];
if (!withdraw) throw new Error(`DEFENCE must be one of ${Object.keys(DEFENCES).join(', ')}`);
const withLock = needsLock(DEFENCE) ? (await importLock()).withLock : noLock;

/** The test sets the variable of the servers that `--on` names. */
function importLock(): Promise<{ withLock: WithLock }> {
  const { env } = process;
  if (env.ETCD_ENDPOINTS) return import('./etcd.mts');
  if (env.ZOOKEEPER_CONNECT) return import('./zookeeper.mts');
  if (env.CONSUL_HTTP_ADDR) return import('./consul.mts');
  if (env.REDIS_URL || env.REDIS_URLS || env.REDIS_SENTINELS) return import('./redis.mts');
  return import('./advisory.mts');
}

/** Returns the HTTP status. */
async function handle({ method, url = '' }: IncomingMessage): Promise<number> {
  const route = /^\/wallets\/(\d+)\/withdraw\?cents=(\d+)$/.exec(url);
  if (method !== 'POST' || !route) return 404;
  const [id, cents] = route.slice(1).map(Number);
  const outcome = await withLock(id, (getToken) => withdraw(id, cents, getToken));
  return STATUS[outcome];
}

createServer(async (request, response) => {
  try {
    response.statusCode = await handle(request);
  } catch (error) {
    console.error(error);
    response.statusCode = 500;
  }
  response.end();
}).listen(Number(PORT), '127.0.0.1');
