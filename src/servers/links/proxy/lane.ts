/**
 * A lane forwards chunks of bytes, and finally the connection's end, in their order. When a fault
 * holds one chunk back (`isHeld`), everything behind it waits too. The lane also applies
 * backpressure: it stops reading while too much is waiting.
 */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/** With more bytes than this held back, the lane stops reading until it may pass some on. */
const MAX_HELD_BYTES = 1_024 * 1_024;

export interface Chunk<Message> {
  bytes: Buffer;
  /** The query or reply that these bytes complete, if any. */
  message: Message | undefined;
  /** Set on the last chunk: the sender has closed its side, or has reset the connection. */
  readonly end?: 'close' | 'reset';
}

export interface LaneOptions<Message> {
  readonly from: Socket;
  readonly to: Socket;
  /**
   * The lane keeps reading until this many bytes wait for a slow receiver. Default: the socket's
   * high-water mark.
   */
  readonly readAhead?: number;
  readonly isHeld: (chunk: Chunk<Message>) => boolean;
  /** Called for each chunk that is about to be sent. */
  readonly onPass: (chunk: Chunk<Message>) => void;
  /** Called after `onPass`, once for all chunks that are sent together. */
  readonly beforeSend: () => void;
}

export class Lane<Message> {
  #options: LaneOptions<Message>;
  readonly #queue: Chunk<Message>[] = [];

  constructor(options: LaneOptions<Message>) {
    this.#options = options;
    options.to.on('drain', () => this.pass());
  }

  /** Switches to sockets that wrap the present ones, as when the proxy terminates TLS. */
  reroute(from: Socket, to: Socket): void {
    this.#options = { ...this.#options, from, to };
    to.on('drain', () => this.pass());
  }

  get waiting(): readonly Chunk<Message>[] {
    return this.#queue;
  }

  /** Queues a chunk. Nothing is sent until `pass` is called. */
  add(chunk: Chunk<Message>): void {
    this.#queue.push(chunk);
  }

  addFirst(chunk: Chunk<Message>): void {
    this.#queue.unshift(chunk);
  }

  /** Sends the chunks before the first held one, and pauses or resumes reading as needed. */
  pass(): void {
    const { from, to, readAhead = 0, isHeld, onPass, beforeSend } = this.#options;
    if (this.#queue.length === 0 && !from.isPaused()) return;
    const firstHeld = this.#queue.findIndex(isHeld);
    const passing = this.#queue.splice(0, firstHeld < 0 ? this.#queue.length : firstHeld);
    if (passing.length > 0 && !to.destroyed) {
      for (const chunk of passing) onPass(chunk);
      beforeSend();
      this.#send(passing);
    }
    const heldBytes = this.#queue.reduce((sum, { bytes }) => sum + bytes.length, 0);
    const isReceiverBehind = to.writableNeedDrain && to.writableLength >= readAhead;
    if (heldBytes > MAX_HELD_BYTES || isReceiverBehind) from.pause();
    else if (from.isPaused()) from.resume();
  }

  #send(chunks: readonly Chunk<Message>[]): void {
    const { to } = this.#options;
    const [first] = chunks;
    const bytes =
      first && chunks.length === 1
        ? first.bytes
        : Buffer.concat(chunks.map((chunk) => chunk.bytes));
    if (chunks.some(({ end }) => end === 'reset')) {
      // Node.js cannot reset a TLS socket, or a socket whose sending side is closed already.
      if (to instanceof TLSSocket) to.write(bytes, () => to.destroy());
      else if (to.writableEnded) to.destroySoon();
      else to.write(bytes, () => to.destroyed || to.resetAndDestroy());
      return;
    }
    if (bytes.length > 0 && to.writable) to.write(bytes);
    if (chunks.some(({ end }) => end === 'close')) to.end();
  }
}
