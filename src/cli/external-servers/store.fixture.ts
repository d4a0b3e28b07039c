/**
 * For the tests of `--server`: a small HTTP key-value store on loopback, whose protocol
 * redlock-chaos does not know, and a program that uses it as a lock.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { pause } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';

interface StoreOptions {
  /** Plants a race: the store checks that the key is free, and writes it only a moment later. */
  readonly race?: true;
  /** An object is deleted when the connection that wrote it closes. */
  readonly ofConnection?: true;
}

const RACE_WINDOW: Millis = 5;

interface StoredObject {
  readonly owner: string;
  readonly socket: Socket;
  expiry: NodeJS.Timeout | undefined;
}

/**
 * PUT creates an object, or renews the owner's own. DELETE removes the owner's own. `?lease=`: how
 * long it lasts, in milliseconds.
 */
export class Store implements AsyncDisposable {
  readonly #options: StoreOptions;
  readonly #server: Server;
  readonly #objects = new Map<string, StoredObject>();

  private constructor(options: StoreOptions) {
    this.#options = options;
    this.#server = createServer((request, response) => void this.#answer(request, response));
    this.#server.keepAliveTimeout = 0; // an idle connection stays
    this.#server.on('connection', (socket) =>
      socket.on('close', () => {
        if (!options.ofConnection) return;
        for (const [key, object] of this.#objects) {
          if (object.socket === socket) this.#objects.delete(key);
        }
      }),
    );
  }

  static async start(options: StoreOptions = {}): Promise<Store> {
    const store = new Store(options);
    store.#server.listen(0, '127.0.0.1');
    await once(store.#server, 'listening');
    return store;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async #answer(
    { method, url = '', socket }: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { pathname: key, searchParams } = new URL(url, 'http://store');
    const owner = searchParams.get('owner') ?? '';
    const existing = this.#objects.get(key);
    const isFree = existing === undefined || existing.owner === owner;
    if (isFree && this.#options.race) await pause(RACE_WINDOW);
    if (isFree) clearTimeout(existing?.expiry);
    if (isFree && method === 'DELETE') this.#objects.delete(key);
    if (isFree && method === 'PUT') {
      const lease = Number(searchParams.get('lease'));
      const expiry = lease > 0 ? setTimeout(() => this.#objects.delete(key), lease) : undefined;
      this.#objects.set(key, { owner, socket, expiry });
    }
    response.writeHead(isFree ? 200 : 412).end();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { expiry } of this.#objects.values()) clearTimeout(expiry);
    this.#server.closeAllConnections();
    this.#server.close();
  }
}

/**
 * The program. If LEASE is set, its lock expires after LOCK_TTL_MS. If RENEW is set, it renews the
 * lock in time.
 */
export const STORE_LOCK = `
import { Agent, request } from 'node:http';
import { createInterface } from 'node:readline';

const { STORE, LOCK_KEY, LOCK_TTL_MS, CONTENDER, LEASE, RENEW } = process.env;
const pause = (time) => new Promise((resolve) => setTimeout(resolve, time));
const agent = new Agent({ keepAlive: true, maxSockets: 1 });
const path = '/' + LOCK_KEY + '?owner=' + CONTENDER + process.pid + (LEASE ? '&lease=' + LOCK_TTL_MS : '');
const ask = (method) =>
  new Promise((resolve) =>
    request('http://' + STORE + path, { method, agent }, (response) => response.resume().on('end', () => resolve(response.statusCode)))
      .on('error', () => resolve(0))
      .end(),
  );
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
while (true) {
  console.log('try ' + LOCK_KEY);
  await lines.next();
  while ((await ask('PUT')) !== 200) await pause(20);
  console.log('enter ' + LOCK_KEY);
  const leave = lines.next();
  while (RENEW && (await Promise.race([leave, pause(LOCK_TTL_MS / 4)])) === undefined) void ask('PUT');
  await leave;
  await ask('DELETE');
}`;
