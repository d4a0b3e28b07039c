/**
 * A relay on this machine. It forwards each connection to a server that is chosen then, and can
 * change the server's answers.
 */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '../model/topology.ts';

const HERE = '127.0.0.1';

/** A relay's connection to a server. */
export interface ServerConnection {
  /** The client's data is written to it. */
  readonly socket: Socket;
  /** Filters the server's data before the client gets it. Default: no change. */
  readonly answers?: (chunk: Buffer) => Buffer;
}

export interface RelayOptions {
  /** Connects a new client to a server. If this fails, the client's connection is closed. */
  readonly connect: () => Promise<ServerConnection>;
  /** Creates a function for each connection that changes the server's answers. */
  readonly answers?: () => (chunk: Buffer) => Buffer;
}

export class Relay implements AsyncDisposable {
  readonly #server: Server;
  readonly #open = new Set<Socket>();

  constructor({ connect, answers }: RelayOptions) {
    this.#server = createServer(async (client) => {
      this.#track(client);
      const passage = await connect().catch(() => undefined);
      if (!passage) return void client.destroy();
      const { socket: server, answers: first = (chunk) => chunk } = passage;
      this.#track(server);
      if (client.destroyed) return void server.destroy();
      for (const socket of [client, server]) socket.setNoDelay(true);
      // When one side closes, the other does too.
      client.once('close', () => server.destroy());
      server.once('close', () => client.destroy());
      client.pipe(server);
      const change = answers?.();
      server.on('data', (chunk: Buffer) => {
        const rest = first(chunk);
        client.write(change ? change(rest) : rest);
      });
    });
  }

  #track(socket: Socket): void {
    this.#open.add(socket);
    socket.on('error', () => {});
    socket.once('close', () => this.#open.delete(socket));
  }

  async listening({ host, port }: Address = { host: HERE, port: 0 }): Promise<Address> {
    this.#server.listen(port, host);
    await once(this.#server, 'listening');
    const address = this.#server.address();
    return { host, port: typeof address === 'object' && address ? address.port : 0 };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    for (const socket of this.#open) socket.destroy();
  }
}
