/**
 * Carries one connection from a process of the user to a server that is not the test's, and reads
 * its first bytes on the way. It sends nothing of its own, since that server may be anything.
 */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { Transform } from 'node:stream';
import { within } from '../../model/deadline.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { Millis } from '../../model/time.ts';
import type { Destination } from './database-address.ts';
import { type Protocol, ProtocolReader } from './protocol-reader.ts';

/**
 * The guard keeps the process waiting until we know whether the server accepts it, even in a
 * `connect` that should not block. After this time its `connect` succeeds anyway, and a later
 * failure reaches it as a reset of the connection.
 */
const LONGEST_WAIT: Millis = 500;

export interface WatchOptions {
  readonly destination: Destination;
  /** Where to listen if the destination is a Unix socket. */
  readonly socketPath: string;
  /**
   * Decides whether the connection may go on. The bytes that have shown its protocol are held back
   * meanwhile, and the server never gets them if the answer is no.
   */
  readonly mayGoOn: (protocol: Protocol) => Promise<boolean>;
  readonly onClose: () => void;
}

/** Resets the connection, so that its peer can tell this failure from an orderly end. */
const abort = (socket: Socket | undefined): void => {
  // Node.js can reset neither a Unix socket, nor one whose side is closed already.
  if (socket?.remotePort !== undefined && socket.writable) socket.resetAndDestroy();
  else socket?.destroy();
};

export class WatchedConnection implements Disposable {
  readonly #options: WatchOptions;
  readonly #serverSocket: Socket;
  readonly #listener: Server;
  #clientSocket: Socket | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#serverSocket = connect({ ...options.destination, allowHalfOpen: true, noDelay: true });
    this.#serverSocket.on('error', () => abort(this.#clientSocket));
    this.#listener = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
      this.#listener.close();
      this.#carry(client);
    });
  }

  /**
   * @returns the address to which the process must connect instead
   * @throws the error of the connection, such as ECONNREFUSED, so that the process can get it too
   */
  async open(): Promise<Destination> {
    const { destination, socketPath } = this.#options;
    await within(LONGEST_WAIT, 'the server', once(this.#serverSocket, 'connect')).catch((error) => {
      const isTimeout = error instanceof InfrastructureError;
      if (!isTimeout) throw error;
    });
    if ('path' in destination) {
      await once(this.#listener.listen(socketPath), 'listening');
      return { path: socketPath };
    }
    // A socket for IPv6 may be unable to reach 127.0.0.1.
    const host = destination.host.includes(':') ? '::1' : '127.0.0.1';
    await once(this.#listener.listen(0, host), 'listening');
    return { host, port: (this.#listener.address() as AddressInfo).port };
  }

  #carry(client: Socket): void {
    const server = this.#serverSocket;
    this.#clientSocket = client;
    client.on('error', () => abort(server));
    const reader = new ProtocolReader();
    const gate = new Transform({
      transform: async (chunk: Buffer, _, pass) => {
        const protocol = reader.readClient(chunk);
        if (!protocol || (await this.#options.mayGoOn(protocol))) pass(null, chunk);
        else this[Symbol.dispose]();
      },
    });
    server.on('data', (chunk: Buffer) => reader.readServer(chunk));
    client.pipe(gate).pipe(server).pipe(client);
    const closed = [client, server].map(
      (socket) => socket.destroyed || new Promise((resolve) => socket.once('close', resolve)),
    );
    void Promise.all(closed).then(this.#options.onClose);
    if (server.destroyed) abort(client);
  }

  /** Whether the process has connected to the address from `open`. */
  get isInUse(): boolean {
    return this.#clientSocket !== undefined;
  }

  [Symbol.dispose](): void {
    this.#listener.close();
    this.#serverSocket.destroy();
    this.#clientSocket?.destroy();
    // With a client, `#carry` calls this when both sockets have closed.
    if (!this.#clientSocket) this.#options.onClose();
  }
}
