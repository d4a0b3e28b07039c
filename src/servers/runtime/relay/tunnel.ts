/**
 * Carries many TCP connections, and messages about them, over one pair of streams. One end runs on
 * this machine, and the other in a relay container, whose standard input and output are the
 * streams. So the relay needs neither a published port nor a way out of its closed network.
 *
 * A frame has one byte for its kind, four for the number of its connection, four for the length of
 * its content, and then that content.
 */

import type { Socket } from 'node:net';

const CONNECTION_OFFSET = 1;
const LENGTH_OFFSET = 5;
const HEADER_BYTES = 9;
const MESSAGE = 0;
const DATA = 1;
/** The sender will write no more, but may still read. */
const END = 2;
const CLOSE = 3;
const RESET = 4;
const NO_CONTENT = Buffer.alloc(0);

export class Tunnel<Incoming, Outgoing> {
  readonly #write: (frame: Buffer) => void;
  readonly #onMessage: (message: Incoming) => void;
  readonly #sockets = new Map<number, Socket>();
  #unread: Buffer = NO_CONTENT;

  constructor(write: (frame: Buffer) => void, onMessage: (message: Incoming) => void) {
    this.#write = write;
    this.#onMessage = onMessage;
  }

  #send(kind: number, connection: number, content: Buffer = NO_CONTENT): void {
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt8(kind, 0);
    header.writeUInt32BE(connection, CONNECTION_OFFSET);
    header.writeUInt32BE(content.length, LENGTH_OFFSET);
    this.#write(Buffer.concat([header, content]));
  }

  tell(message: Outgoing): void {
    this.#send(MESSAGE, 0, Buffer.from(JSON.stringify(message)));
  }

  /**
   * Joins a socket to the one with the same number at the other end. It must allow half-open
   * connections, and need not have connected yet.
   */
  join(connection: number, socket: Socket): void {
    this.#sockets.set(connection, socket);
    socket
      .setNoDelay(true)
      .on('data', (chunk: Buffer) => this.#send(DATA, connection, chunk))
      .on('end', () => this.#send(END, connection))
      .on('error', () => {}) // `close` follows
      .on('close', (hadError) => {
        if (this.#sockets.delete(connection)) this.#send(hadError ? RESET : CLOSE, connection);
      });
  }

  /** Takes the next bytes from the other end. */
  receive(chunk: Buffer): void {
    let unread = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
    while (unread.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + unread.readUInt32BE(LENGTH_OFFSET);
      if (unread.length < end) break;
      this.#handle(
        unread.readUInt8(0),
        unread.readUInt32BE(CONNECTION_OFFSET),
        unread.subarray(HEADER_BYTES, end),
      );
      unread = unread.subarray(end);
    }
    this.#unread = unread;
  }

  #handle(kind: number, connection: number, content: Buffer): void {
    const socket = this.#sockets.get(connection);
    if (kind === MESSAGE) {
      this.#onMessage(JSON.parse(content.toString()) as Incoming);
    } else if (kind === DATA) {
      socket?.write(content);
    } else if (kind === END) {
      socket?.end();
    } else {
      this.#sockets.delete(connection);
      // A socket that has begun to shut down cannot be reset any more.
      if (kind === RESET && socket?.writable) socket.resetAndDestroy();
      else socket?.destroySoon();
    }
  }

  /** Closes all connections, because the other end is gone. */
  close(): void {
    for (const socket of this.#sockets.values()) socket.destroy();
  }
}
