/**
 * Carries one connection from a process of the user to a server that is not the test's, and reads
 * its first bytes on the way. It sends nothing of its own, since that server may be anything.
 */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { within } from '../../model/deadline.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { Millis } from '../../model/time.ts';
import type { Destination } from './database-address.ts';
import { OPENING_SIZE, type SqlProduct, sqlProductOf } from './sql-greeting.ts';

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
   * Decides whether a connection that has turned out to be SQL may go on. It is called before the
   * server gets the bytes that have shown that.
   */
  readonly mayLogIn: () => boolean;
  /**
   * Is called when `mayLogIn` has returned false. The server's side is closed by then, and the
   * client's side closes when this has resolved.
   */
  readonly onStopped: (product: SqlProduct) => Promise<void>;
  readonly onClose: () => void;
}

const openingWith = (opening: Buffer, chunk: Buffer): Buffer =>
  opening.length < OPENING_SIZE ? Buffer.concat([opening, chunk]) : opening;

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
    const opening = { client: Buffer.alloc(0) as Buffer, server: Buffer.alloc(0) as Buffer };
    const inspect = (chunk: Buffer): void => {
      opening.client = openingWith(opening.client, chunk);
      const product = sqlProductOf(opening);
      if (product && !this.#options.mayLogIn()) {
        server.destroy();
        void this.#options.onStopped(product).finally(() => client.destroy());
      }
      if (product || opening.client.length >= OPENING_SIZE) client.off('data', inspect);
    };
    // These listeners come before those of `pipe`, so a refused chunk finds the server closed.
    client.on('data', inspect);
    server.on('data', (chunk: Buffer) => {
      opening.server = openingWith(opening.server, chunk);
    });
    client.pipe(server).pipe(client);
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
