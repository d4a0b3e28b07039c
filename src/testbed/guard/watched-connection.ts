/**
 * Takes one connection that a process meant for a server outside the test, and reads its first
 * bytes. Only then is it decided whether that server is contacted at all.
 */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import type { Millis } from '../../model/time.ts';
import { type Destination, isWebPort } from './address.ts';
import { HTTP_WRITE, isWholeOpening, type Opening, openingOf } from './opening.ts';

/**
 * After this time, a client is taken to wait for the server's greeting. That only makes a refusal
 * less informative. A client of the web always speaks first, and may need its name to be allowed.
 */
const LONGEST_SILENCE: Millis = 500;
/** These many characters of a chunk are kept, since it may end inside a match of HTTP_WRITE. */
const OVERLAP = 16;

export interface WatchOptions {
  readonly destination: Destination;
  /** Where to listen if the destination is a Unix socket. */
  readonly socketPath: string;
  /** Is asked again if a client of HTTP goes from reading to writing. */
  readonly mayGoOn: (opening: Opening) => Promise<boolean>;
  readonly onClose: () => void;
}

/** Resets the connection, so that its peer can tell this failure from an orderly end. */
const abort = (socket: Socket): void => {
  // Node.js can reset neither a Unix socket, nor one whose side is closed already.
  if (socket.remotePort !== undefined && socket.writable) socket.resetAndDestroy();
  else socket.destroy();
};

/** Undefined if the client has left without a byte, as a script does that waits for a port. */
const firstBytesOf = (client: Socket, mayBeSilent: boolean): Promise<Buffer | undefined> =>
  new Promise((resolve) => {
    let bytes = Buffer.alloc(0);
    const finish = (result: Buffer | undefined): void => {
      clearTimeout(timer);
      client.off('data', onData).pause();
      resolve(result);
    };
    const onData = (chunk: Buffer): void => {
      bytes = Buffer.concat([bytes, chunk]);
      if (isWholeOpening(bytes)) finish(bytes);
    };
    const onEnd = (): void => resolve(bytes.length > 0 ? bytes : undefined);
    const timer = mayBeSilent
      ? setTimeout(() => finish(bytes), LONGEST_SILENCE).unref()
      : undefined;
    client.on('data', onData).once('end', onEnd).once('close', onEnd);
  });

export class WatchedConnection implements Disposable {
  readonly #options: WatchOptions;
  readonly #listener = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    this.#listener.close();
    this.#client = client.on('error', () => {});
    this.#carry(client)
      .catch(() => abort(client))
      .finally(this.#options.onClose);
  });
  #client: Socket | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
  }

  /** @returns the address to which the process must connect instead */
  async open(): Promise<Destination> {
    const { destination, socketPath } = this.#options;
    if ('path' in destination) {
      await once(this.#listener.listen(socketPath), 'listening');
      return { path: socketPath };
    }
    // A socket for IPv6 may be unable to reach 127.0.0.1.
    const host = destination.host.includes(':') ? '::1' : '127.0.0.1';
    await once(this.#listener.listen(0, host), 'listening');
    return { host, port: (this.#listener.address() as AddressInfo).port };
  }

  async #carry(client: Socket): Promise<void> {
    const { destination, mayGoOn } = this.#options;
    const isWeb = isWebPort(destination);
    const bytes = await firstBytesOf(client, !isWeb);
    if (!bytes) return void client.destroy();
    const opening = openingOf(bytes);
    if (!(await mayGoOn(opening))) return abort(client);
    // The client's `connect` has succeeded, so it can no longer fall back from IPv6 to IPv4 itself.
    const byName = isWeb && opening.host !== undefined && { host: opening.host };
    const server = connect({ ...destination, ...byName, allowHalfOpen: true, noDelay: true });
    client.once('close', () => client.readableEnded || server.destroy());
    await Promise.all([
      pipeline(this.#requestsOf(client, bytes, opening), server),
      pipeline(server, client),
    ]);
  }

  async *#requestsOf(client: Socket, first: Buffer, opening: Opening): AsyncGenerator<Buffer> {
    yield first;
    let isOnlyReading = opening.protocol === 'HTTP read';
    let tail = first.subarray(-OVERLAP);
    for await (const chunk of client.iterator({ destroyOnReturn: false })) {
      const recent = isOnlyReading ? Buffer.concat([tail, chunk]) : tail;
      tail = recent.subarray(-OVERLAP);
      if (isOnlyReading && HTTP_WRITE.test(recent.toString('latin1'))) {
        isOnlyReading = false;
        const mayWrite = await this.#options.mayGoOn({ ...opening, protocol: 'HTTP write' });
        if (!mayWrite) throw new Error('the request is refused');
      }
      yield chunk;
    }
  }

  /** Whether the process has connected to the address from `open`. */
  get isInUse(): boolean {
    return this.#client !== undefined;
  }

  [Symbol.dispose](): void {
    this.#listener.close();
    this.#client?.destroy();
    this.#options.onClose();
  }
}
