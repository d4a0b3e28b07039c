/**
 * Finds the gRPC messages in one direction of an HTTP/2 connection (RFC 9113). Frames that only
 * keep the connection going, such as PING, SETTINGS and WINDOW_UPDATE, are skipped: their number
 * varies from run to run.
 */
import type { Ending } from '../../links/tap/observed-protocol.ts';
import { HeaderDecoder } from './hpack.ts';

export type GrpcEvent = { readonly stream: number } & (
  | { readonly type: 'headers'; readonly headers: ReadonlyMap<string, string> }
  | { readonly type: 'message'; readonly bytes: Buffer }
  | { readonly type: 'reset' }
);

/** What a client sends before its first frame. */
export const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

const DATA = 0;
const HEADERS = 1;
const RST_STREAM = 3;
const CONTINUATION = 9;
const END_HEADERS = 0x4;
const PADDED = 0x8;
const PRIORITY = 0x20;
const FRAME_HEAD = 9;
const PRIORITY_SIZE = 5;
const MESSAGE_HEAD = 5;
const MOST_KEPT = 16 << 20;
const NOTHING: Buffer = Buffer.alloc(0);

export class GrpcFrames {
  readonly #decoder = new HeaderDecoder();
  /** For each stream, the beginning of its next message. */
  readonly #begun = new Map<number, Buffer>();
  #block = NOTHING;
  #rest = NOTHING;
  #skip: number;

  constructor(sender: 'client' | 'server') {
    this.#skip = sender === 'client' ? PREFACE.length : 0;
  }

  /** @throws if a frame is malformed, or a message is compressed */
  read(chunk: Buffer): Ending<GrpcEvent>[] {
    const bytes = this.#rest.length > 0 ? Buffer.concat([this.#rest, chunk]) : chunk;
    const found: Ending<GrpcEvent>[] = [];
    let at = Math.min(this.#skip, bytes.length);
    this.#skip -= at;
    while (at + FRAME_HEAD <= bytes.length) {
      const end = at + FRAME_HEAD + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      for (const message of this.#frame(bytes.subarray(at, end))) {
        found.push({ end: end - this.#rest.length, message });
      }
      at = end;
    }
    this.#rest = bytes.subarray(at);
    return found;
  }

  #frame(frame: Buffer): GrpcEvent[] {
    const type = frame.readUInt8(3);
    const flags = frame.readUInt8(4);
    const stream = frame.readUInt32BE(5) & 0x7fffffff;
    if (type === RST_STREAM) {
      this.#begun.delete(stream);
      return [{ type: 'reset', stream }];
    }
    if (type !== DATA && type !== HEADERS && type !== CONTINUATION) return [];
    const payload =
      flags & PADDED
        ? frame.subarray(FRAME_HEAD + 1, frame.length - frame.readUInt8(FRAME_HEAD))
        : frame.subarray(FRAME_HEAD);
    if (type === DATA) return this.#messages(stream, payload);
    this.#block = Buffer.concat([
      this.#block,
      payload.subarray(flags & PRIORITY ? PRIORITY_SIZE : 0),
    ]);
    if (!(flags & END_HEADERS)) return [];
    const headers = this.#decoder.decode(this.#block);
    this.#block = NOTHING;
    return [{ type: 'headers', stream, headers }];
  }

  #messages(stream: number, payload: Buffer): GrpcEvent[] {
    const found: GrpcEvent[] = [];
    let bytes = Buffer.concat([this.#begun.get(stream) ?? NOTHING, payload]);
    while (bytes.length >= MESSAGE_HEAD) {
      const end = MESSAGE_HEAD + bytes.readUInt32BE(1);
      if (bytes[0] !== 0 || end > MOST_KEPT) throw new Error('a message is compressed or too long');
      if (end > bytes.length) break;
      found.push({ type: 'message', stream, bytes: bytes.subarray(MESSAGE_HEAD, end) });
      bytes = bytes.subarray(end);
    }
    if (bytes.length > 0) this.#begun.set(stream, bytes);
    else this.#begun.delete(stream);
    return found;
  }
}
