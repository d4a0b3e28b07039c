/**
 * An incremental parser for RESP, the protocol of Redis (RESP2, RESP3 and inline commands). It
 * splits one direction of a connection into messages, and returns each with its original bytes, so
 * that the proxy can forward or hold it.
 *
 * For example, `*2\r\n$3\r\nGET\r\n$1\r\na\r\n` is a list (`*`) of two strings (`$`). All traffic
 * passes through here, so the parser reads each byte once, and keeps only the start of a long
 * string.
 */
import { textOf } from '../../../../history/encoding.ts';

/**
 * A parsed value. `kind` is its type character, such as `$` or `*`. A null has neither `text` nor
 * `items`.
 */
export interface RespValue {
  readonly kind: string;
  readonly text?: string;
  readonly items?: readonly RespValue[];
}

/** A message. A long one comes in several pieces, and only the last has the `value`. */
export interface RespPiece {
  readonly value?: RespValue;
  readonly bytes: Buffer;
}

/** Reads a status line (`+...`) of any length, such as a line of MONITOR. */
export interface StatusReader {
  add(bytes: Buffer): void;
  /** Ends the line. */
  take(): RespValue;
}

export interface RespReaderOptions {
  /** How many items of a list are kept. Later ones are left out. */
  readonly maxItems?: number;
  readonly status?: StatusReader;
  /**
   * For messages that will be encoded again: nothing is cut short or handed over early, and each
   * character of a text is one byte.
   */
  readonly lossless?: true;
}

/** A list whose items are still being read. */
interface OpenList {
  readonly kind: string;
  readonly items: RespValue[];
  missingItems: number;
}

/** A message with more bytes than this is handed over in pieces, before its end has come. */
const MAX_HELD_BYTES = 256 * 1_024;
const LONGEST_STRING = 4 * 1_024;
export const LONGEST_SCRIPT = 1_024 * 1_024;
/** Redis has the same limit for an inline command. */
const LONGEST_INLINE = 64 * 1_024;
const [CR, LF, ZERO, NINE, DOLLAR] = Buffer.from('\r\n09$') as unknown as [
  number,
  number,
  number,
  number,
  number,
];
// The type characters, grouped by what follows: a line, a length and bytes, items, or pairs.
const LINES = '+-:_#,(';
const BULKS = '$=!';
const LISTS = '*~>';
const MAPS = '%|';
const INLINE = 'inline';
/** A word of an inline command: in double quotes, in single quotes, or bare. */
const INLINE_WORD = /"((?:\\.|[^"\\])*)"|'([^']*)'|\S+/g;

export const encodeCommand = (...words: readonly string[]): Buffer =>
  Buffer.from(
    `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`,
  );

/**
 * The inverse of a lossless reader, except that RESP3's attributes (metadata before a value) are
 * left out.
 */
export const encodeValue = ({ kind, text, items }: RespValue): string => {
  if (items) {
    return `${kind}${MAPS.includes(kind) ? items.length / 2 : items.length}\r\n${items.map(encodeValue).join('')}`;
  }
  if (LINES.includes(kind)) return `${kind}${text ?? ''}\r\n`;
  return text === undefined ? `${kind}-1\r\n` : `${kind}${text.length}\r\n${text}\r\n`;
};

export const isError = ({ kind }: RespValue): boolean => kind === '-' || kind === '!';

export const textsOf = (value: RespValue | undefined): string[] =>
  (value?.items ?? []).map(({ text = '' }) => text);

/**
 * How many bytes to keep of the word that follows these. A script gets more room, because it is
 * identified by the hash of its whole source.
 */
export const roomAfter = (words: readonly RespValue[]): number =>
  words.length <= 2 && /^(?:eval(?:_ro)?|script)$/i.test(words[0]?.text ?? '')
    ? LONGEST_SCRIPT
    : LONGEST_STRING;

const joined = (parts: readonly Buffer[]): Buffer =>
  parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);

/** Decodes a range of bytes. It avoids `subarray`, which costs more than decoding a short text. */
export const textBetween = (bytes: Buffer, from: number, to: number): string => {
  const text = bytes.toString('utf8', from, to);
  // For invalid UTF-8, `textOf` gives one character for each byte, so different keys stay
  // different.
  return text.includes('\ufffd') ? textOf(bytes.subarray(from, to)) : text;
};

const inlineCommand = (line: string): RespValue => {
  if (!/^\s*(?:[a-z][\w.]*(?:\s|$)|$)/i.test(line)) throw new Error('this is no inline command');
  const words = [...line.matchAll(INLINE_WORD)].map(
    ([word, double, single]) => double ?? single ?? word,
  );
  return { kind: '*', items: words.map((text) => ({ kind: '$', text })) };
};

export class RespReader {
  readonly #side: 'client' | 'server';
  readonly #options: RespReaderOptions;
  /** The bytes that were read, but not yet returned in a piece. */
  #unreturned: Buffer[] = [];
  #unreturnedLength = 0;
  /** The lists around the current place, outermost first. */
  readonly #lists: OpenList[] = [];
  /** The type character of the line or string that is being read. Undefined between values. */
  #kind: string | undefined;
  /** The bytes that are kept of the line or string that is being read. */
  #textParts: Buffer[] = [];
  /** How many more bytes may go into `#textParts`. It turns negative when a line is cut short. */
  #room = 0;
  /** How many bytes of the current string are still to come, including its CR LF. */
  #missingBytes = 0;
  /** The position in the current chunk. */
  #at = 0;

  constructor(side: 'client' | 'server', options: RespReaderOptions = {}) {
    this.#side = side;
    this.#options = options;
  }

  /**
   * Parses the next chunk, and returns the messages that it completes.
   * @throws if the data is not RESP. Then `unread` has all bytes of this call.
   */
  push(chunk: Buffer): RespPiece[] {
    const pieces: RespPiece[] = [];
    const earlierChunkCount = this.#unreturned.length;
    this.#unreturned.push(chunk);
    // Where the current message begins in this chunk. The first may have begun in earlier chunks.
    let from = 0;
    for (this.#at = 0; this.#at < chunk.length;) {
      const item =
        this.#missingBytes > 0
          ? this.#readString(chunk)
          : (this.#tryReadWholeString(chunk) ?? this.#readLine(chunk));
      const value = item && this.#addToList(item);
      if (!value) continue;
      const bytes = chunk.subarray(from, this.#at);
      pieces.push({
        value,
        bytes:
          from === 0 ? joined([...this.#unreturned.slice(0, earlierChunkCount), bytes]) : bytes,
      });
      from = this.#at;
    }
    if (from > 0) {
      this.#unreturned = from < chunk.length ? [chunk.subarray(from)] : [];
      this.#unreturnedLength = 0;
    }
    // The count is not reset after a partial piece, so the rest of a long message is handed over at
    // once.
    this.#unreturnedLength += chunk.length - from;
    if (this.#unreturnedLength > MAX_HELD_BYTES && !this.#options.lossless) {
      pieces.push({ bytes: this.unread() });
    }
    return pieces;
  }

  /** Hands over the bytes that were not yet returned in a piece. */
  unread(): Buffer {
    return joined(this.#unreturned.splice(0));
  }

  /**
   * The fast path: reads a short string that lies wholly in this chunk. Returns undefined, and
   * consumes nothing, in any other case.
   */
  #tryReadWholeString(chunk: Buffer): RespValue | undefined {
    if (
      this.#kind !== undefined ||
      chunk[this.#at] !== DOLLAR ||
      this.#lists.length === 0 ||
      this.#options.lossless
    ) {
      return undefined;
    }
    let at = this.#at + 1;
    let size = 0;
    for (let byte = chunk[at] ?? 0; byte >= ZERO && byte <= NINE; byte = chunk[++at] ?? 0) {
      size = 10 * size + byte - ZERO;
    }
    // The string has the form `$<size>\r\n<bytes>\r\n`, and `at` should be at the first CR.
    const end = at + 2 + size;
    if (
      size === 0 ||
      size > LONGEST_STRING ||
      chunk[at] !== CR ||
      chunk[at + 1] !== LF ||
      end + 2 > chunk.length
    ) {
      return undefined;
    }
    this.#at = end + 2;
    return { kind: '$', text: textBetween(chunk, at + 2, end) };
  }

  #keep(bytes: Buffer): void {
    if (this.#room > 0) {
      this.#textParts.push(bytes.length > this.#room ? bytes.subarray(0, this.#room) : bytes);
    }
    this.#room -= bytes.length;
  }

  #takeText(): string {
    const bytes = joined(this.#textParts);
    const text = this.#options.lossless ? bytes.toString('latin1') : textOf(bytes);
    this.#textParts = [];
    this.#kind = undefined;
    return text;
  }

  /** Reads the type character of the next value. A client may also send a bare inline command. */
  #beginLine(chunk: Buffer): string {
    const kind = String.fromCharCode(chunk[this.#at] ?? 0);
    const isInList = this.#lists.length > 0;
    this.#room = LONGEST_INLINE;
    if (this.#side === 'client' && !isInList && kind !== '*' && /[a-z\s]/i.test(kind)) {
      return INLINE;
    }
    const isKnown =
      LINES.includes(kind) || BULKS.includes(kind) || LISTS.includes(kind) || MAPS.includes(kind);
    // A client sends only lists of strings.
    const isAllowed = this.#side === 'client' ? kind === (isInList ? '$' : '*') : isKnown;
    if (!isAllowed) throw new Error('this is no RESP');
    this.#at += 1;
    return kind;
  }

  /** @returns the value that ends with this line, if any */
  #readLine(chunk: Buffer): RespValue | undefined {
    this.#kind ??= this.#beginLine(chunk);
    const kind = this.#kind;
    const status = kind === '+' ? this.#options.status : undefined;
    const end = chunk.indexOf(LF, this.#at);
    const bytes = chunk.subarray(this.#at, end < 0 ? chunk.length : end);
    this.#at += bytes.length + (end < 0 ? 0 : 1);
    if (status) status.add(bytes);
    else this.#keep(bytes);
    const isCut = this.#room < 0;
    if (isCut && !LINES.includes(kind)) throw new Error('a line is too long');
    if (end < 0) return undefined;
    if (status) {
      this.#kind = undefined;
      return status.take();
    }
    const line = this.#takeText();
    if (kind === INLINE) return inlineCommand(line);
    if (!isCut && !line.endsWith('\r')) throw new Error('a line must end with CR LF');
    return this.#finishLine(kind, line.slice(0, -1));
  }

  /** Returns the value if this line is all of it. Otherwise it begins a string or a list. */
  #finishLine(kind: string, line: string): RespValue | undefined {
    // A null is `_` in RESP3, and a length of -1 in RESP2.
    if (LINES.includes(kind)) return kind === '_' ? { kind } : { kind, text: line };
    if (line === '-1' && (this.#side === 'server' || kind === '*')) return { kind };
    if (!/^\d+$/.test(line)) throw new Error('a length must be a number');
    const size = Number(line);
    if (BULKS.includes(kind)) {
      this.#beginString(kind, size);
    } else if (size === 0) {
      return { kind, items: [] };
    } else {
      this.#lists.push({ kind, items: [], missingItems: MAPS.includes(kind) ? 2 * size : size });
    }
    return undefined;
  }

  #beginString(kind: string, size: number): void {
    const mayBeCut = size > LONGEST_STRING && !this.#options.lossless;
    const room = mayBeCut ? roomAfter(this.#lists[0]?.items ?? []) : size;
    this.#kind = kind;
    this.#missingBytes = size + 2;
    this.#room = Math.min(size, room);
  }

  #readString(chunk: Buffer): RespValue | undefined {
    const length = Math.min(this.#missingBytes, chunk.length - this.#at);
    if (this.#room > 0) {
      this.#keep(chunk.subarray(this.#at, this.#at + Math.min(length, this.#room)));
    }
    this.#at += length;
    this.#missingBytes -= length;
    return this.#missingBytes > 0 ? undefined : { kind: this.#kind ?? '$', text: this.#takeText() };
  }

  /**
   * Adds a value to the innermost open list. If that completes the list, the list is in turn added
   * to the one around it.
   * @returns the message that is now complete, if any
   */
  #addToList(item: RespValue): RespValue | undefined {
    // Attributes (`|`) precede the value that they belong to, and are dropped.
    for (let value = item; value.kind !== '|'; this.#lists.pop()) {
      const list = this.#lists.at(-1);
      if (!list) return value;
      if (list.items.length !== this.#options.maxItems) list.items.push(value);
      list.missingItems -= 1;
      if (list.missingItems > 0) break;
      value = { kind: list.kind, items: list.items };
    }
    return undefined;
  }
}
