/**
 * One direction of a tapped connection. It passes bytes and the connection's end on in their order,
 * unless a trap holds them back.
 */
import type { Socket } from 'node:net';

/** Beyond this, the lane stops reading until it may pass bytes on. */
const MOST_HELD = 1_024 * 1_024;

export interface Chunk<Message> {
  bytes: Buffer;
  message: Message | undefined;
  /** The sender has closed its side, or has reset the connection. */
  readonly end?: 'close' | 'reset';
}

export interface LaneOptions<Message> {
  readonly from: Socket;
  readonly to: Socket;
  /**
   * The lane reads on until so many bytes wait for the receiver. Default: the socket's high-water
   * mark.
   */
  readonly readAhead?: number;
  readonly isHeld: (piece: Chunk<Message>) => boolean;
  readonly onPass: (piece: Chunk<Message>) => void;
  /** Called before the pieces that have passed are sent. */
  readonly beforeSend: () => void;
}

export class Lane<Message> {
  readonly #options: LaneOptions<Message>;
  readonly #pieces: Chunk<Message>[] = [];

  constructor(options: LaneOptions<Message>) {
    this.#options = options;
    options.to.on('drain', () => this.pass());
  }

  get waiting(): readonly Chunk<Message>[] {
    return this.#pieces;
  }

  /** It waits for `pass`. */
  add(piece: Chunk<Message>): void {
    this.#pieces.push(piece);
  }

  pass(): void {
    const { from, to, readAhead = 0, isHeld, onPass, beforeSend } = this.#options;
    const firstHeld = this.#pieces.findIndex(isHeld);
    const passing = this.#pieces.splice(0, firstHeld < 0 ? this.#pieces.length : firstHeld);
    if (passing.length > 0 && !to.destroyed) {
      for (const piece of passing) onPass(piece);
      beforeSend();
      this.#send(passing);
    }
    const held = this.#pieces.reduce((sum, { bytes }) => sum + bytes.length, 0);
    if (held > MOST_HELD || (to.writableNeedDrain && to.writableLength >= readAhead)) from.pause();
    else if (from.isPaused()) from.resume();
  }

  #send(pieces: readonly Chunk<Message>[]): void {
    const { to } = this.#options;
    const [only] = pieces;
    const bytes =
      only && pieces.length === 1 ? only.bytes : Buffer.concat(pieces.map((piece) => piece.bytes));
    if (pieces.some(({ end }) => end === 'reset')) {
      // Node.js cannot reset a socket whose side is closed already.
      if (to.writableEnded) to.destroySoon();
      else to.write(bytes, () => to.destroyed || to.resetAndDestroy());
      return;
    }
    if (bytes.length > 0 && to.writable) to.write(bytes);
    if (pieces.some(({ end }) => end === 'close')) to.end();
  }
}
