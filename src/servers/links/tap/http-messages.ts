/**
 * Finds the messages in one direction of an HTTP/1.1 connection. It only looks at the bytes, so the
 * caller may pass them on at once.
 */
import { gunzipSync } from 'node:zlib';
import type { Ending } from './observed-protocol.ts';

export interface HttpMessage {
  /** The method and the target, or the version and the status. */
  readonly start: readonly [string, string];
  /** Empty if it is too long to keep. */
  readonly body: string;
  /**
   * A chunked body may be a stream of JSON values, each of which is a message. This one is not the
   * first.
   */
  readonly continues: boolean;
}

const MOST_KEPT = 1 << 20;
const START = /^(?:([A-Z]+) (\S+) HTTP\/1\.[01]|(HTTP\/1\.[01]) (\d{3})(?: .*)?)$/;
const BODILESS = ['204', '304'];

/** The value of a JSON text, or undefined for any other. */
export const jsonIn = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

type State = 'start' | 'headers' | 'body' | 'chunk-size' | 'chunk' | 'chunk-end' | 'trailers';

export class HttpMessages {
  #state: State = 'start';
  #line = '';
  #start: HttpMessage['start'] = ['', ''];
  #headers = new Map<string, string>();
  /** The bytes that are missing from the body or the chunk. */
  #missing = 0;
  #body: Buffer[] = [];
  #size = 0;
  #continues = false;

  /** @throws if the bytes are not HTTP/1.1, or a response does not announce its end */
  read(chunk: Buffer): Ending<HttpMessage>[] {
    const found: Ending<HttpMessage>[] = [];
    for (let at = 0; at < chunk.length; ) {
      const inBody = this.#state === 'body' || this.#state === 'chunk';
      const end = inBody
        ? Math.min(chunk.length, at + this.#missing)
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
    this.#missing -= bytes.length;
    this.#size += bytes.length;
    if (this.#size <= MOST_KEPT) this.#body.push(bytes);
    else this.#body = [];
    if (this.#missing > 0) return undefined;
    if (this.#state === 'body') return this.#complete('start');
    this.#state = 'chunk-end';
    // A server acts on a JSON value without waiting for the last chunk.
    return jsonIn(Buffer.concat(this.#body).toString()) === undefined
      ? undefined
      : this.#complete('chunk-end');
  }

  #takeText(text: string): HttpMessage | undefined {
    this.#line += text;
    if (
      this.#line.length > MOST_KEPT ||
      (this.#state === 'start' && !/^[A-Z\r\n]/.test(this.#line))
    ) {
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
    const [first, second] = START.exec(line)?.slice(1).filter(Boolean) ?? [];
    if (first === undefined || second === undefined) throw new Error('not HTTP/1.1');
    this.#start = [first, second];
    this.#headers = new Map();
    this.#continues = false;
    this.#state = 'headers';
  }

  #addHeader(line: string): void {
    const colon = line.indexOf(':');
    this.#headers.set(line.slice(0, colon), line.slice(colon + 1).trim());
  }

  #expect(length: number, next: State, ifEmpty: State): void {
    if (!Number.isSafeInteger(length) || length < 0) throw new Error('a length is not a number');
    this.#missing = length;
    this.#state = length > 0 ? next : ifEmpty;
  }

  #endHeaders(): HttpMessage | undefined {
    const [first, second] = this.#start;
    const isResponse = first.startsWith('HTTP/');
    const length = this.#headers.get('content-length');
    if (first === 'HEAD' || this.#headers.has('upgrade')) {
      throw new Error('what follows has no known length');
    }
    if (isResponse && second.startsWith('1')) {
      this.#state = 'start';
    } else if (this.#headers.get('transfer-encoding') === 'chunked') {
      this.#state = 'chunk-size';
    } else if (isResponse && length === undefined && !BODILESS.includes(second)) {
      throw new Error('the response ends with its connection');
    } else {
      this.#expect(Number(length ?? 0), 'body', 'start');
      if (this.#missing === 0) return this.#complete('start');
    }
    return undefined;
  }

  #endChunks(): HttpMessage | undefined {
    const last = this.#continues ? undefined : this.#complete('start');
    [this.#state, this.#body, this.#size] = ['start', [], 0];
    return last;
  }

  #complete(next: State): HttpMessage {
    const bytes = Buffer.concat(this.#body);
    const isPacked = bytes.length > 0 && this.#headers.get('content-encoding') === 'gzip';
    const body = (
      isPacked ? gunzipSync(bytes, { maxOutputLength: 16 * MOST_KEPT }) : bytes
    ).toString();
    const message = { start: this.#start, body, continues: this.#continues };
    [this.#state, this.#body, this.#size, this.#continues] = [next, [], 0, true];
    return message;
  }
}
