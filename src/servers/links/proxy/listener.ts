/**
 * A TCP listener of the proxy. There is one for each pair of a contender and a server. When a fault
 * closes the route to that server, the listener refuses connections, and afterwards accepts them
 * again on the same port.
 */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '../../../model/topology.ts';
import { ownDropper } from '../../runtime/vanish/dropper.ts';
import { VanishingPort } from '../../runtime/vanish/vanishing-port.ts';

/**
 * The range of ports to choose from. It lies below the ports of outgoing connections, one of which
 * could otherwise take the port while the listener refuses.
 */
const PORTS = { from: 28_100, to: 32_768 };
const MAX_ATTEMPTS = 100;

export class Listener {
  readonly address: Address;
  readonly packets: VanishingPort;
  readonly #server: Server;
  /**
   * Each listener first binds the UDP port of the same number. That reserves the number against the
   * listeners of all processes, also while this one refuses connections.
   */
  readonly #reservation = createSocket('udp4');

  private constructor(server: Server, address: Address) {
    this.#server = server;
    this.address = address;
    this.packets = new VanishingPort(server, ownDropper);
  }

  /** Listens on a random free port of `host`. */
  static async open(host: string, onClient: (client: Socket) => void): Promise<Listener> {
    for (let attempt = 1; ; attempt += 1) {
      const port = randomInt(PORTS.from, PORTS.to);
      const listener = new Listener(
        createServer({ allowHalfOpen: true, noDelay: true }, onClient),
        { host, port },
      );
      try {
        await once(listener.#reservation.bind(port, host), 'listening');
        await listener.accept();
        return listener;
      } catch (error) {
        listener.close();
        if (attempt >= MAX_ATTEMPTS) throw error;
      }
    }
  }

  async accept(): Promise<void> {
    if (!this.#server.listening) {
      await once(this.#server.listen(this.address.port, this.address.host), 'listening');
    }
  }

  /** Stops listening, so that new connections are refused. Open connections stay. */
  refuse(): void {
    if (this.#server.listening) this.#server.close();
  }

  close(): void {
    this.refuse();
    this.#reservation.close();
  }
}
