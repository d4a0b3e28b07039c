/** Splits one direction of a Redis connection into messages (RESP2, RESP3 and inline commands), and keeps the bytes of each. */
import { textOf } from '../../../../history/encoding.ts';

/** `kind` is its first character, such as `$` or `*`. A null has neither `text` nor `items`. */
export interface RespValue {
  readonly kind: string;
  readonly text?: string;
  readonly items?: readonly RespValue[];
}

export interface RespMessage {
  readonly value: RespValue;
  readonly bytes: Buffer;
}

const MOST_BYTES = 8 * 1_024 * 1_024;
/** Redis has the same limit for an inline command. */
const LONGEST_INLINE = 64 * 1_024;
const NO_BYTES: Buffer = Buffer.alloc(0);
const [CR, LF] = [13, 10];
const [LINES, BULKS, LISTS, MAPS] = ['+-:_#,(', '$=!', '*~>', '%|'];
const INLINE_WORD = /"((?:\\.|[^"\\])*)"|'([^']*)'|\S+/g;

export const encodeCommand = (...words: readonly string[]): Buffer =>
  Buffer.from(`*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`);

export const isError = ({ kind }: RespValue): boolean => kind === '-' || kind === '!';

export const textsOf = (value: RespValue | undefined): string[] => (value?.items ?? []).map(({ text = '' }) => text);

export class RespReader {
  readonly #side: 'client' | 'server';
  #chunks: Buffer[] = [];
  #length = 0;
  /** The next message is known to have at least so many bytes. */
  #needed = 0;
  #data = NO_BYTES;
  #at = 0;

  constructor(side: 'client' | 'server') {
    this.#side = side;
  }

  /** @returns the messages that are now complete @throws if the data is no RESP, or a message is too large. Then no byte of this call is consumed. */
  push(chunk: Buffer): RespMessage[] {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#needed) return [];
    const data = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    [this.#data, this.#at, this.#needed] = [data, 0, 0];
    const messages: RespMessage[] = [];
    let from = 0;
    for (let value = this.#message(); value; value = this.#message()) {
      messages.push({ value, bytes: data.subarray(from, this.#at) });
      from = this.#at;
    }
    this.#needed = Math.max(0, this.#needed - from);
    if (Math.max(this.#needed, data.length - from) > MOST_BYTES) throw new Error('the message is too large');
    this.#chunks = from < data.length ? [data.subarray(from)] : [];
    this.#length = data.length - from;
    this.#data = NO_BYTES;
    return messages;
  }

  /** Hands over the bytes that belong to no returned message. */
  unread(): Buffer {
    [this.#length, this.#needed] = [0, 0];
    return Buffer.concat(this.#chunks.splice(0));
  }

  #message(): RespValue | undefined {
    const first = this.#data[this.#at];
    if (first === undefined) return undefined;
    if (this.#side === 'server') return this.#value();
    if (first !== '*'.charCodeAt(0)) return this.#inline();
    const command = this.#value();
    if (command?.items?.some(({ kind, text }) => kind !== '$' || text === undefined)) throw new Error('a command consists of strings');
    return command;
  }

  #inline(): RespValue | undefined {
    const end = this.#data.indexOf(LF, this.#at);
    const line = textOf(this.#data.subarray(this.#at, end < 0 ? undefined : end));
    if (line.length > LONGEST_INLINE || !/^\s*(?:[a-z][\w.]*(?:\s|$)|$)/i.test(line)) throw new Error('this is no inline command');
    if (end < 0) return undefined;
    this.#at = end + 1;
    const words = [...line.matchAll(INLINE_WORD)].map(([word, double, single]) => double ?? single ?? word);
    return { kind: '*', items: words.map((text) => ({ kind: '$', text })) };
  }

  #value(): RespValue | undefined {
    const [data, from] = [this.#data, this.#at];
    if (from >= data.length) return undefined;
    const kind = String.fromCharCode(data[from] ?? 0);
    const isLine = LINES.includes(kind);
    if (!isLine && !BULKS.includes(kind) && !LISTS.includes(kind) && !MAPS.includes(kind)) throw new Error('this is no RESP');
    const end = data.indexOf(LF, from);
    if (end < 0) return undefined;
    if (data[end - 1] !== CR) throw new Error('a line must end with CR LF');
    this.#at = end + 1;
    if (isLine) return kind === '_' ? { kind } : { kind, text: textOf(data.subarray(from + 1, end - 1)) };
    const head = data.toString('latin1', from + 1, end - 1);
    if (head === '-1') return { kind };
    if (!/^\d+$/.test(head)) throw new Error('a length must be a number');
    return BULKS.includes(kind) ? this.#bulk(kind, Number(head)) : this.#aggregate(kind, Number(head));
  }

  #bulk(kind: string, size: number): RespValue | undefined {
    const [from, next] = [this.#at, this.#at + size + 2];
    if (next > this.#data.length) {
      this.#needed = next;
      return undefined;
    }
    this.#at = next;
    return { kind, text: textOf(this.#data.subarray(from, from + size)) };
  }

  #aggregate(kind: string, size: number): RespValue | undefined {
    const items: RespValue[] = [];
    for (let missing = MAPS.includes(kind) ? 2 * size : size; missing > 0; missing -= 1) {
      const item = this.#value();
      if (!item) return undefined;
      items.push(item);
    }
    // Attributes precede the value that they belong to.
    return kind === '|' ? this.#value() : { kind, items };
  }
}
