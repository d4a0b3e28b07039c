// A service that insists on TLS, and prints nothing about it. Its first argument names its client.
// With a second argument it connects at its start, and otherwise for each request.
import { createServer } from 'node:http';

const { DATABASE_URL, REDIS_URL, PORT } = process.env;
const CLIENTS = {
  async postgresql() {
    const { default: pg } = await import('pg');
    await new pg.Client({ ssl: true }).connect();
  },
  async mysql() {
    const { createConnection } = await import('mysql2/promise');
    await createConnection({ uri: DATABASE_URL, ssl: {} });
  },
  async redis() {
    const { Redis } = await import('ioredis');
    // Like many clients, this one would wait for ever for the end of the handshake.
    const options = { tls: {}, lazyConnect: true, connectTimeout: 0, retryStrategy: null };
    await new Redis(REDIS_URL, options).on('error', () => {}).connect();
  },
};

const [client, mode] = process.argv.slice(2);
if (mode) await CLIENTS[client]().catch(() => process.exit(1));
createServer(async (request, response) => {
  if (request.method === 'POST') await CLIENTS[client]().catch(() => response.writeHead(500));
  response.end();
}).listen(PORT);
