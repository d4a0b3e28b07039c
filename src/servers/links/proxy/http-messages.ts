/**
 * An incremental parser for one direction of an HTTP/1.1 connection. It takes the chunks as they
 * arrive, and reports each complete message with the offset at which it ends. It only looks at the
 * bytes, so the caller may pass them on at once.
 */

import { gunzipSync } from 'node:zlib';
import { jsonIn } from '../../../model/or-undefined.ts';
import type { Ending } from './observed-protocol.ts';

export interface HttpMessage {
  /** From the first line: a request's method and target, or a response's version and status. */
  readonly start: readonly [string, string];
  /** Empty if it is too long to keep. */
  readonly body: string;
  /**
   * A chunked body may be a stream of JSON values, each of which counts as a message. This is true
   * for all of them but the first.
   */
  readonly continues: boolean;
}

const MAX_KEPT_BYTES = 1 << 20;
/** A request line such as `GET /path HTTP/1.1`, or a status line such as `HTTP/1.1 200 OK`. */
const START_LINE = /^(?:([A-Z]+) (\S+) HTTP\/1\.[01]|(HTTP\/1\.[01]) (\d{3})(?: .*)?)$/;
/** The status codes of responses that never have a body. */
const BODILESS = ['204', '304'];

/**
 * What the parser expects next. After the headers comes either a `body` of known length, or a
 * series of `chunk-size`, `chunk` and `chunk-end` (a line break). A size of 0 ends that series, and
 * is followed by `trailers`.
 */
type State = 'start' | 'headers' | 'body' | 'chunk-size' | 'chunk' | 'chunk-end' | 'trailers';

export class HttpMessages {
  #state: State = 'start';
  #line = '';
  #start: HttpMessage['start'] = ['', ''];
  #headers = new Map<string, string>();
  #missingBytes = 0;
  #body: Buffer[] = [];
  /** The size of the body so far, including bytes that were not kept. */
  #bodySize = 0;
  /** Whether a message has been reported since the last start line. */
  #hasReportedMessage = false;
  readonly #neverUpgrades: boolean;

  /** With `neverUpgrades`, the server is known to stay with HTTP/1.1 whatever a client offers. */
  constructor({ neverUpgrades = false } = {}) {
    this.#neverUpgrades = neverUpgrades;
  }

  /** @throws if the bytes are not HTTP/1.1, or a response does not announce its end */
  read(chunk: Buffer): Ending<HttpMessage>[] {
    const found: Ending<HttpMessage>[] = [];
    for (let at = 0; at < chunk.length;) {
      const inBody = this.#state === 'body' || this.#state === 'chunk';
      // Take the rest of the body or of the line, as far as these bytes have it.
      const end = inBody
        ? Math.min(chunk.length, at + this.#missingBytes)
        : chunk.indexOf('\n', at) + 1 || chunk.length;
      const message = inBody
        ? this.#takeBody(chunk.subarray(at, end))
        : this.#takeText(chunk.toString('latin1', at, end));
      if (message) found.push({ end, message });
      at = end;
    }
    return found;
  }

  #takeBody(bytes: Buffer): HttpMessage | undefined {
    this.#missingBytes -= bytes.length;
    this.#bodySize += bytes.length;
    if (this.#bodySize <= MAX_KEPT_BYTES) this.#body.push(bytes);
    else this.#body = [];
    if (this.#missingBytes > 0) return undefined;
    if (this.#state === 'body') return this.#complete('start');
    this.#state = 'chunk-end';
    // A server acts on a complete JSON value without waiting for the last chunk, so the value is
    // reported at once.
    return jsonIn(Buffer.concat(this.#body).toString()) === undefined
      ? undefined
      : this.#complete('chunk-end');
  }

  #takeText(text: string): HttpMessage | undefined {
    this.#line += text;
    const startsWrongly = this.#state === 'start' && !/^[A-Z\r\n]/.test(this.#line);
    if (this.#line.length > MAX_KEPT_BYTES || startsWrongly) {
      throw new Error('not HTTP/1.1');
    }
    if (!text.endsWith('\n')) return undefined;
    const line = this.#line.trim();
    this.#line = '';
    if (this.#state === 'headers' && line === '') return this.#endHeaders();
    if (this.#state === 'trailers' && line === '') return this.#endChunks();
    if (this.#state === 'start' && line !== '') {
      this.#begin(line);
    } else if (this.#state === 'headers') {
      this.#addHeader(line.toLowerCase());
    } else if (this.#state === 'chunk-size') {
      this.#expect(Number.parseInt(line, 16), 'chunk', 'trailers');
    } else if (this.#state === 'chunk-end') {
      this.#state = 'chunk-size';
    }
    return undefined;
  }

  #begin(line: string): void {
    const [first, second] = START_LINE.exec(line)?.slice(1).filter(Boolean) ?? [];
    if (first === undefined || second === undefined) throw new Error('not HTTP/1.1');
    this.#start = [first, second];
    this.#headers = new Map();
    this.#hasReportedMessage = false;
    this.#state = 'headers';
  }

  #addHeader(line: string): void {
    const colon = line.indexOf(':');
    this.#headers.set(line.slice(0, colon), line.slice(colon + 1).trim());
  }

  /** Goes to the state `next` to read `length` bytes, or to `ifEmpty` if there are none. */
  #expect(length: number, next: State, ifEmpty: State): void {
    if (!Number.isSafeInteger(length) || length < 0) throw new Error('a length is not a number');
    this.#missingBytes = length;
    this.#state = length > 0 ? next : ifEmpty;
  }

  #endHeaders(): HttpMessage | undefined {
    const [methodOrVersion, targetOrStatus] = this.#start;
    const isResponse = methodOrVersion.startsWith('HTTP/');
    const length = this.#headers.get('content-length');
    // The response to HEAD announces a body that it does not have, and an upgrade leaves HTTP.
    if (methodOrVersion === 'HEAD' || (this.#headers.has('upgrade') && !this.#neverUpgrades)) {
      throw new Error('what follows has no known length');
    }
    // An interim response (1xx) is skipped, because the real one follows.
    if (isResponse && targetOrStatus.startsWith('1')) {
      this.#state = 'start';
    } else if (this.#headers.get('transfer-encoding') === 'chunked') {
      this.#state = 'chunk-size';
    } else if (isResponse && length === undefined && !BODILESS.includes(targetOrStatus)) {
      throw new Error('the response ends with its connection');
    } else {
      this.#expect(Number(length ?? 0), 'body', 'start');
      if (this.#missingBytes === 0) return this.#complete('start');
    }
    return undefined;
  }

  /** Ends a chunked body. It is reported here only if none of it was reported as a JSON value. */
  #endChunks(): HttpMessage | undefined {
    const last = this.#hasReportedMessage ? undefined : this.#complete('start');
    this.#state = 'start';
    this.#body = [];
    this.#bodySize = 0;
    return last;
  }

  /** Makes a message of the body so far, and goes to the state `next`. */
  #complete(next: State): HttpMessage {
    const bytes = Buffer.concat(this.#body);
    const isCompressed = bytes.length > 0 && this.#headers.get('content-encoding') === 'gzip';
    const body = (
      isCompressed ? gunzipSync(bytes, { maxOutputLength: 16 * MAX_KEPT_BYTES }) : bytes
    ).toString();
    const message = { start: this.#start, body, continues: this.#hasReportedMessage };
    this.#state = next;
    this.#body = [];
    this.#bodySize = 0;
    this.#hasReportedMessage = true;
    return message;
  }
}
