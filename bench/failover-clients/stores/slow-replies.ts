/**
 * Relays that make Redis' writes look slow. A write runs at once, but its reply is held back. A new
 * connection still gets through its handshake, so each retry reaches the server and shows in the
 * data. A frozen server would hide most retries, because it answers no handshake either.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { Millis } from '../../../src/model/time.ts';
import type { Address, LockServers } from '../../../src/model/topology.ts';

/** The commands with which the services, their probes and their workers change data. */
const WRITE =
  /\r\n(INCR|INCRBY|DEL|[LR]PUSH|ZADD|ZREM|B[LR]POP|BRPOPLPUSH|BLMOVE|BZPOPMIN|EVAL|EVALSHA)\r\n/i;
const HOST = '127.0.0.1';
/** A client closes a younger connection because it has done its job, such as reading the slots. */
const LASTING: Millis = 1_500;

export class SlowReplies implements AsyncDisposable {
  readonly #listeners: Server[] = [];
  readonly #clients = new Set<Socket>();
  /** The server's side of each connection that has carried a write. */
  readonly #writers = new Set<Socket>();
  #isHolding = false;
  #delay: Millis = 0;
  /** How many lasting connections have been closed. */
  dropped = 0;

  /** The same servers, each behind a relay. The sentinels stay as they are. */
  async inFrontOf(servers: LockServers): Promise<LockServers> {
    const nodes = servers.nodes.map(async (node) => ({
      ...node,
      address: await this.#listen(node.address),
    }));
    const natMap = Object.entries(servers.natMap).map(
      async ([announced, address]) => [announced, await this.#listen(address)] as const,
    );
    return {
      ...servers,
      nodes: await Promise.all(nodes),
      natMap: Object.fromEntries(await Promise.all(natMap)),
    };
  }

  hold(): void {
    this.#isHolding = true;
    for (const server of this.#writers) server.pause();
  }

  release(): void {
    this.#isHolding = false;
    for (const server of this.#writers) server.resume();
  }

  /** From now on, each write gets its reply this much later. */
  delayBy(delay: Millis): void {
    this.#delay = delay;
    if (delay === 0) this.release();
  }

  async #listen(target: Address): Promise<Address> {
    const listener = createServer({ noDelay: true }, (client) => this.#relay(client, target));
    this.#listeners.push(listener);
    await once(listener.listen(0, HOST), 'listening');
    return { host: HOST, port: (listener.address() as AddressInfo).port };
  }

  #relay(client: Socket, { host, port }: Address): void {
    const server = connect({ host, port, noDelay: true });
    const openedAt = performance.now();
    let delayed: NodeJS.Timeout | undefined;
    this.#clients.add(client);
    client.on('data', (chunk) => {
      if (WRITE.test(chunk.toString('latin1'))) {
        this.#writers.add(server);
        if (this.#delay > 0 && !server.isPaused()) {
          clearTimeout(delayed);
          delayed = setTimeout(() => server.resume(), this.#delay);
        }
        if (this.#isHolding || this.#delay > 0) server.pause();
      }
      server.write(chunk);
    });
    server.on('data', (chunk) => client.write(chunk));
    client.once('close', () => {
      clearTimeout(delayed);
      if (performance.now() - openedAt > LASTING) this.dropped += 1;
    });
    for (const socket of [client, server]) {
      // A client that gives up may reset its connection, and `close` follows each error.
      socket.on('error', () => {});
      socket.once('close', () => {
        this.#clients.delete(client);
        this.#writers.delete(server);
        client.destroy();
        server.destroy();
      });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const listener of this.#listeners) listener.close();
    for (const client of this.#clients) client.destroy();
  }
}
