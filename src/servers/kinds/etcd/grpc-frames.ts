/**
 * An incremental parser for one direction of an HTTP/2 connection (RFC 9113), with which the test
 * records clients' gRPC calls to etcd. It reports headers, gRPC messages and resets, each with the
 * offset at which it ends in the chunk. Frames that only keep the connection going, such as PING,
 * SETTINGS and WINDOW_UPDATE, are skipped: their number varies from run to run.
 */
import type { Ending } from '../../links/proxy/observed-protocol.ts';
import { HeaderDecoder } from './hpack.ts';

export type GrpcEvent = { readonly stream: number } & (
  | { readonly type: 'headers'; readonly headers: ReadonlyMap<string, string> }
  | { readonly type: 'message'; readonly bytes: Buffer }
  | { readonly type: 'reset' }
);

/** What a client sends before its first frame. */
export const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

// Frame types.
const DATA = 0;
const HEADERS = 1;
const RST_STREAM = 3;
const CONTINUATION = 9;
// Frame flags.
const END_HEADERS = 0x4;
const PADDED = 0x8;
const PRIORITY = 0x20;
/** A frame begins with its length (3 bytes), type (1), flags (1) and stream (4). */
const FRAME_HEAD = 9;
const PRIORITY_SIZE = 5;
/** A gRPC message begins with a flag for compression (1 byte) and its length (4). */
const MESSAGE_HEAD = 5;
const MAX_MESSAGE_BYTES = 16 << 20;
const NO_BYTES: Buffer = Buffer.alloc(0);

export class GrpcFrames {
  readonly #decoder = new HeaderDecoder();
  /** For each stream, the bytes of a message that is not complete yet. */
  readonly #partialMessages = new Map<number, Buffer>();
  /** A header block that continues in a later frame. */
  #headerBlock = NO_BYTES;
  #incompleteFrame = NO_BYTES;
  #prefaceBytesLeft: number;

  constructor(sender: 'client' | 'server') {
    this.#prefaceBytesLeft = sender === 'client' ? PREFACE.length : 0;
  }

  /** @throws if a frame is malformed, or a message is compressed */
  read(chunk: Buffer): Ending<GrpcEvent>[] {
    const bytes =
      this.#incompleteFrame.length > 0 ? Buffer.concat([this.#incompleteFrame, chunk]) : chunk;
    const events: Ending<GrpcEvent>[] = [];
    let at = Math.min(this.#prefaceBytesLeft, bytes.length);
    this.#prefaceBytesLeft -= at;
    while (at + FRAME_HEAD <= bytes.length) {
      const end = at + FRAME_HEAD + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      for (const message of this.#readFrame(bytes.subarray(at, end))) {
        events.push({ end: end - this.#incompleteFrame.length, message });
      }
      at = end;
    }
    this.#incompleteFrame = bytes.subarray(at);
    return events;
  }

  #readFrame(frame: Buffer): GrpcEvent[] {
    const type = frame.readUInt8(3);
    const flags = frame.readUInt8(4);
    const stream = frame.readUInt32BE(5) & 0x7fffffff;
    if (type === RST_STREAM) {
      this.#partialMessages.delete(stream);
      return [{ type: 'reset', stream }];
    }
    if (type !== DATA && type !== HEADERS && type !== CONTINUATION) return [];
    const payload =
      flags & PADDED
        ? frame.subarray(FRAME_HEAD + 1, frame.length - frame.readUInt8(FRAME_HEAD))
        : frame.subarray(FRAME_HEAD);
    if (type === DATA) return this.#readMessages(stream, payload);
    this.#headerBlock = Buffer.concat([
      this.#headerBlock,
      payload.subarray(flags & PRIORITY ? PRIORITY_SIZE : 0),
    ]);
    if (!(flags & END_HEADERS)) return [];
    const headers = this.#decoder.decode(this.#headerBlock);
    this.#headerBlock = NO_BYTES;
    return [{ type: 'headers', stream, headers }];
  }

  #readMessages(stream: number, payload: Buffer): GrpcEvent[] {
    const events: GrpcEvent[] = [];
    let bytes = Buffer.concat([this.#partialMessages.get(stream) ?? NO_BYTES, payload]);
    while (bytes.length >= MESSAGE_HEAD) {
      const end = MESSAGE_HEAD + bytes.readUInt32BE(1);
      if (bytes[0] !== 0 || end > MAX_MESSAGE_BYTES) {
        throw new Error('a message is compressed or too long');
      }
      if (end > bytes.length) break;
      events.push({ type: 'message', stream, bytes: bytes.subarray(MESSAGE_HEAD, end) });
      bytes = bytes.subarray(end);
    }
    if (bytes.length > 0) this.#partialMessages.set(stream, bytes);
    else this.#partialMessages.delete(stream);
    return events;
  }
}
