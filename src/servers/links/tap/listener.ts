/**
 * The tap's address for one contender and one server. It keeps its port while it refuses
 * connections.
 */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '../../../model/topology.ts';

/**
 * Below the ports of outgoing connections, one of which could take the port of a listener that
 * refuses.
 */
const PORTS = { from: 28_100, to: 32_768 };
const ATTEMPTS = 100;

/** The ports of this thread's listeners. A listener keeps its port while it refuses connections. */
const taken = new Set<number>();

export class Listener {
  readonly address: Address;
  readonly #server: Server;

  private constructor(server: Server, address: Address) {
    this.#server = server;
    this.address = address;
  }

  static async open(host: string, onClient: (client: Socket) => void): Promise<Listener> {
    for (let attempt = 1; ; attempt += 1) {
      const port = randomInt(PORTS.from, PORTS.to);
      if (taken.has(port) && attempt < ATTEMPTS) continue;
      taken.add(port);
      const listener = new Listener(
        createServer({ allowHalfOpen: true, noDelay: true }, onClient),
        { host, port },
      );
      try {
        await listener.accept();
        return listener;
      } catch (error) {
        listener.close();
        if (attempt >= ATTEMPTS) throw error;
      }
    }
  }

  async accept(): Promise<void> {
    if (!this.#server.listening) {
      await once(this.#server.listen(this.address.port, this.address.host), 'listening');
    }
  }

  /** Open connections stay. */
  refuse(): void {
    if (this.#server.listening) this.#server.close();
  }

  close(): void {
    this.refuse();
    taken.delete(this.address.port);
  }
}
