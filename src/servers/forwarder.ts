/**
 * Forwards TCP connections on this machine. It chooses the server anew for each connection, and can
 * rewrite the server's replies. The test puts a forwarder in front of the user's program, for
 * example to offer one address that always leads to the current primary, or to log in on the
 * program's behalf.
 */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '../model/topology.ts';
import type { TlsWatch } from './links/tls-watch.ts';
import { ownDropper } from './runtime/vanish/dropper.ts';
import { Hop } from './runtime/vanish/vanished-addresses.ts';
import { VanishingPort } from './runtime/vanish/vanishing-port.ts';

const LOCALHOST = '127.0.0.1';

export interface ServerConnection {
  /** The client's data is written to it. */
  readonly socket: Socket;
  /**
   * Filters the server's data, before any rewriting by `ForwarderOptions.answers`. Default: no
   * change.
   */
  readonly answers?: (chunk: Buffer) => Buffer;
}

export interface ForwarderOptions {
  /** Connects a new client to a server. If this fails, the client's connection is closed. */
  readonly connect: () => Promise<ServerConnection>;
  /** The address to which `connect` would lead now. The forwarder vanishes when that does. */
  readonly target?: () => Promise<Address>;
  /**
   * Called for each connection, with the address to which its client has connected. It returns a
   * function that rewrites the server's data.
   */
  readonly answers?: ((address: Address) => (chunk: Buffer) => Buffer) | undefined;
  /**
   * Called for each connection. The watch that it returns sees each chunk before it is forwarded.
   */
  readonly watch?: (client: Socket) => TlsWatch;
}

export class Forwarder implements AsyncDisposable {
  readonly #options: ForwarderOptions;
  readonly #listener: Server;
  readonly #openSockets = new Set<Socket>();
  #hop: Hop | undefined;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#listener = createServer((client) => void this.forward(client));
  }

  protected async forward(client: Socket): Promise<void> {
    const { connect, answers, watch } = this.#options;
    this.#track(client);
    const upstream = await connect().catch(() => undefined);
    if (!upstream) {
      client.destroy();
      return;
    }
    const { socket: server, answers: filter = (chunk) => chunk } = upstream;
    this.#track(server);
    if (client.destroyed) {
      server.destroy();
      return;
    }
    for (const socket of [client, server]) socket.setNoDelay(true);
    client.once('close', () => server.destroy());
    server.once('close', () => client.destroy());
    const tlsWatch = watch?.(client);
    if (tlsWatch) {
      client.on('data', (chunk: Buffer) => tlsWatch.fromClient(chunk));
      client.on('end', () => tlsWatch.onClientEnd());
      server.on('data', (chunk: Buffer) => tlsWatch.fromServer(chunk));
    }
    client.pipe(server);
    const rewrite = answers?.({ host: client.localAddress ?? '', port: client.localPort ?? 0 });
    server.on('data', (chunk: Buffer) => {
      const filtered = filter(chunk);
      client.write(rewrite ? rewrite(filtered) : filtered);
    });
  }

  #track(socket: Socket): void {
    this.#openSockets.add(socket);
    socket.on('error', () => {});
    socket.once('close', () => this.#openSockets.delete(socket));
  }

  /** Starts to listen, by default on a free port, and returns the address. */
  async listening({ host, port }: Address = { host: LOCALHOST, port: 0 }): Promise<Address> {
    const packets = new VanishingPort(this.#listener, ownDropper);
    this.#listener.listen(port, host);
    await once(this.#listener, 'listening');
    const bound = this.#listener.address();
    const address = { host, port: typeof bound === 'object' && bound ? bound.port : 0 };
    await this.vanishWithTarget(address, packets);
    return address;
  }

  protected async vanishWithTarget(address: Address, port: VanishingPort): Promise<void> {
    const { target } = this.#options;
    this.#hop = target && new Hop({ address, target, port });
    await this.#hop?.follow();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#hop?.[Symbol.dispose]();
    this.#listener.close();
    for (const socket of this.#openSockets) socket.destroy();
  }
}
