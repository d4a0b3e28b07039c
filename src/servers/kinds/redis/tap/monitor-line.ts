/**
 * Reads the lines of MONITOR, such as `1700000000.123456 [0 127.0.0.1:50412] "SET" "orders" "c1"`.
 */
import type { Millis } from '../../../../model/time.ts';
import {
  LONGEST_SCRIPT,
  type RespValue,
  roomAfter,
  type StatusReader,
  textBetween,
  textsOf,
} from './resp-reader.ts';

export interface MonitorLine {
  /** The server's wall clock. */
  readonly at: Millis;
  readonly db: string;
  /** `lua` for a command of a script. */
  readonly client: string;
  readonly words: readonly string[];
}

const HEAD = /^(\d+\.\d+) \[(\d+) (\S+)\] /;
const [QUOTE, BACKSLASH, X] = Buffer.from('"\\x');
const ESCAPES = new Map(
  [...Buffer.from('nrtab')].map((letter, index) => [letter, '\n\r\t\x07\b'.charCodeAt(index)]),
);

const digitOf = (byte: number): number => (byte & 15) + (byte > 64 ? 9 : 0);

/**
 * Gives a line's head as `text`, and its words as `items`. It cuts a long word where `RespReader`
 * does, so that the line equals its request.
 */
export class MonitorReader implements StatusReader {
  readonly #word = Buffer.allocUnsafe(LONGEST_SCRIPT);
  #length = 0;
  #room = LONGEST_SCRIPT;
  #place: 'head' | 'word' | 'escape' | 'first digit' | 'second digit' | 'between words' = 'head';
  #firstDigit = 0;
  #head = '';
  #words: RespValue[] = [];

  add(bytes: Buffer): void {
    for (let at = 0; at < bytes.length; at += 1) {
      const byte = this.#decode(bytes[at] as number);
      if (byte !== undefined && this.#length < this.#room) this.#word[this.#length++] = byte;
    }
  }

  /** @returns the next byte of the head or the word, if this one completes it */
  #decode(byte: number): number | undefined {
    const place = this.#place;
    if (place === 'escape' && byte === X) {
      this.#place = 'first digit';
    } else if (place === 'first digit') {
      this.#place = 'second digit';
      this.#firstDigit = digitOf(byte);
    } else if (place === 'escape' || place === 'second digit') {
      this.#place = 'word';
      return place === 'escape'
        ? (ESCAPES.get(byte) ?? byte)
        : 16 * this.#firstDigit + digitOf(byte);
    } else if (byte === QUOTE) {
      this.#quote();
    } else if (place === 'word' && byte === BACKSLASH) {
      this.#place = 'escape';
    } else if (place !== 'between words') {
      return byte;
    }
    return undefined;
  }

  #quote(): void {
    if (this.#place === 'head') this.#head = this.#takeText();
    if (this.#place === 'word') this.#words.push({ kind: '$', text: this.#takeText() });
    else this.#room = roomAfter(this.#words);
    this.#place = this.#place === 'word' ? 'between words' : 'word';
  }

  #takeText(): string {
    const text = textBetween(this.#word, 0, this.#length);
    this.#length = 0;
    return text;
  }

  take(): RespValue {
    const value = {
      kind: '+',
      text: this.#place === 'head' ? this.#takeText().trimEnd() : this.#head,
      items: this.#words,
    };
    this.#place = 'head';
    this.#words = [];
    return value;
  }
}

/** `value`: a status that a `MonitorReader` has read. */
export const monitorLineOf = (value: RespValue): MonitorLine | undefined => {
  const [, seconds, db, client] = HEAD.exec(value.text ?? '') ?? [];
  return db === undefined || client === undefined
    ? undefined
    : { at: Number(seconds) * 1_000, db, client, words: textsOf(value) };
};
