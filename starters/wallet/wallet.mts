/**
 * A wallet with its lock in Redis and its balance in PostgreSQL. It has one request,
 * `POST /wallets/1/withdraw?cents=30`. With the argument `migrate`, it creates its table instead.
 */
import { createServer, type IncomingMessage } from 'node:http';
import { DEFENCES, migrate } from './defences.mts';
import { connectToRedis, withLock } from './lock.mts';

const STATUS = { withdrawn: 200, 'no-funds': 402, conflict: 409 };

if (process.argv[2] === 'migrate') {
  await migrate();
  process.exit();
}

const { DEFENCE = 'lock', PORT } = process.env;
const withdraw = DEFENCES[DEFENCE];
if (!withdraw) throw new Error(`DEFENCE must be one of ${Object.keys(DEFENCES).join(', ')}`);
const clients = await connectToRedis();

/** Returns the HTTP status. */
async function handle({ method, url = '' }: IncomingMessage): Promise<number> {
  const route = /^\/wallets\/(\d+)\/withdraw\?cents=(\d+)$/.exec(url);
  if (method !== 'POST' || !route) return 404;
  const [id, cents] = route.slice(1).map(Number);
  const work = () => withdraw(id, cents, clients[0]);
  const outcome = DEFENCE === 'none' ? await work() : await withLock(clients, id, work);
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
