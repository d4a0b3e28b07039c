/**
 * Parses the output of Redis's MONITOR, which shows each command that the server runs, such as
 * `1700000000.123456 [0 127.0.0.1:50412] "SET" "orders" "c1"`. The test compares the words with the
 * queries that the proxy has forwarded, to find out which client changed the lock's key.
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
  /** The client's `host:port`, or `lua` for a command of a script. */
  readonly client: string;
  readonly words: readonly string[];
}

/** The head of a line: the time, the database and the client. */
const HEAD = /^(\d+\.\d+) \[(\d+) (\S+)\] /;
const [QUOTE, BACKSLASH, LETTER_X] = Buffer.from('"\\x');
/** The byte for each letter that may follow a backslash, as in `\n`. */
const ESCAPES = new Map(
  [...Buffer.from('nrtab')].map((letter, index) => [letter, '\n\r\t\x07\b'.charCodeAt(index)]),
);

/** The value of a hexadecimal digit, from its ASCII code. */
const hexDigitOf = (byte: number): number => (byte & 15) + (byte > 64 ? 9 : 0);

/**
 * Reads a line byte by byte, since it may be very long, and undoes its quoting. The result has the
 * line's head as `text`, and its words as `items`. It cuts a long word at the same length as the
 * parser of queries does, so that the line can be compared with its query.
 */
export class MonitorReader implements StatusReader {
  /** It gets its room with the first bytes, since a dead server is dialled 40 times a second. */
  #word = Buffer.alloc(0);
  #wordLength = 0;
  /** `roomAfter` allows more bytes for a script than for other words. */
  #maxWordLength = LONGEST_SCRIPT;
  #state: 'head' | 'word' | 'escape' | 'first digit' | 'second digit' | 'between words' = 'head';
  #firstDigit = 0;
  #head = '';
  #words: RespValue[] = [];

  add(bytes: Buffer): void {
    if (this.#word.length === 0) this.#word = Buffer.allocUnsafe(LONGEST_SCRIPT);
    for (let at = 0; at < bytes.length; at += 1) {
      const byte = this.#decode(bytes[at] as number);
      if (byte !== undefined && this.#wordLength < this.#maxWordLength)
        this.#word[this.#wordLength++] = byte;
    }
  }

  /** @returns the decoded byte, or undefined for a quote, a separator or an unfinished escape */
  #decode(byte: number): number | undefined {
    const state = this.#state;
    if (state === 'escape' && byte === LETTER_X) {
      this.#state = 'first digit';
    } else if (state === 'first digit') {
      this.#state = 'second digit';
      this.#firstDigit = hexDigitOf(byte);
    } else if (state === 'escape' || state === 'second digit') {
      this.#state = 'word';
      return state === 'escape'
        ? (ESCAPES.get(byte) ?? byte)
        : 16 * this.#firstDigit + hexDigitOf(byte);
    } else if (byte === QUOTE) {
      this.#onQuote();
    } else if (state === 'word' && byte === BACKSLASH) {
      this.#state = 'escape';
    } else if (state !== 'between words') {
      return byte;
    }
    return undefined;
  }

  /** Handles an unescaped quote, which ends a word or begins the next one. */
  #onQuote(): void {
    if (this.#state === 'head') this.#head = this.#takeText();
    if (this.#state === 'word') this.#words.push({ kind: '$', text: this.#takeText() });
    else this.#maxWordLength = roomAfter(this.#words);
    this.#state = this.#state === 'word' ? 'between words' : 'word';
  }

  #takeText(): string {
    const text = textBetween(this.#word, 0, this.#wordLength);
    this.#wordLength = 0;
    return text;
  }

  take(): RespValue {
    const value = {
      kind: '+',
      text: this.#state === 'head' ? this.#takeText().trimEnd() : this.#head,
      items: this.#words,
    };
    this.#state = 'head';
    this.#words = [];
    return value;
  }
}

/** Converts what a `MonitorReader` has read. Undefined for another status reply, such as `OK`. */
export const monitorLineOf = (value: RespValue): MonitorLine | undefined => {
  const [, seconds, db, client] = HEAD.exec(value.text ?? '') ?? [];
  return db === undefined || client === undefined
    ? undefined
    : { at: Number(seconds) * 1_000, db, client, words: textsOf(value) };
};
