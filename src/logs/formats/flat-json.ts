/**
 * Finds a few fields in a line of JSON by its bytes, which takes a fraction of the time of
 * JSON.parse.
 */

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const DOT = 0x2e;
const COLON = 0x3a;
const OPEN = 0x7b;
const CLOSE = 0x7d;
const OPEN_LIST = 0x5b;
const SPACE = 0x20;
const RETURN = 0x0d;
/** The first letter of `null`. */
const NULL = 0x6e;

/** The bit that makes an ASCII letter lower case. */
const LOWER = 0x20;

/** A number below 1024 for the last two letters of a name, in either case. */
const endingAt = (data: Buffer, to: number): number =>
  (((data[to - 2] ?? 0) & 31) << 5) | ((data[to - 1] ?? 0) & 31);

export class FlatJson {
  readonly #names: readonly Buffer[];
  /** Where the value of each field begins and ends, without quotes. -1: it has none. */
  readonly from: Int32Array;
  readonly to: Int32Array;
  /** Whether the line has one of the watched fields. */
  hasWatched = false;
  readonly #watched: readonly Buffer[];
  /**
   * By ending: the length of the shortest watched name. One look-up rules out almost all other
   * fields.
   */
  readonly #shortest = new Uint8Array(1_024).fill(255);

  /**
   * `watched`: names in lower case. They match in any case, and after a prefix such as `event.` or
   * `_`.
   */
  constructor(names: readonly string[], watched: readonly string[]) {
    this.#watched = watched
      .map((name) => Buffer.from(name))
      .toSorted((one, other) => other.length - one.length);
    for (const name of this.#watched) this.#shortest[endingAt(name, name.length)] = name.length;
    this.#names = names.map((name) => Buffer.from(name));
    this.from = new Int32Array(names.length);
    this.to = new Int32Array(names.length);
  }

  /**
   * @returns false if the line needs JSON.parse: it has nested values, or escapes in a name or in
   *   one of these fields
   */
  scan(data: Buffer, begin: number, to: number): boolean {
    const end = data[to - 1] === RETURN ? to - 1 : to;
    // A call of `fill` costs more than this loop.
    for (let field = 0; field < this.from.length; field += 1) this.from[field] = -1;
    this.hasWatched = false;
    let at = begin;
    if (data[at] !== OPEN) return false;
    do {
      at = skipSpaces(data, at + 1);
      if (data[at] !== QUOTE) return false;
      const nameFrom = at + 1;
      at = nameFrom;
      // Each byte is looked up once: that makes a fifth of the time.
      for (; at < end; at += 1) {
        const byte = data[at];
        if (byte === QUOTE) break;
        if (byte === BACKSLASH) return false;
      }
      const field = this.#fieldAt(data, nameFrom, at);
      if (field === -1) this.#watch(data, nameFrom, at);
      at = skipSpaces(data, at + 1);
      if (data[at] !== COLON) return false;
      at = skipSpaces(data, at + 1);
      const first = data[at];
      if (first === OPEN || first === OPEN_LIST) return false;
      const isText = first === QUOTE;
      const valueFrom = isText ? at + 1 : at;
      at = valueFrom;
      if (isText) {
        for (; at < end; at += 1) {
          const byte = data[at];
          if (byte === QUOTE) break;
          if (byte === BACKSLASH) {
            if (field !== -1) return false;
            at += 1;
          }
        }
      } else {
        for (; at < end; at += 1) {
          const byte = data[at];
          if (byte === COMMA || byte === CLOSE || byte === SPACE) break;
        }
      }
      if (field !== -1 && (isText || first !== NULL)) {
        this.from[field] = valueFrom;
        this.to[field] = at;
      }
      at = skipSpaces(data, isText ? at + 1 : at);
    } while (data[at] === COMMA && at < end);
    return data[at] === CLOSE && at === end - 1;
  }

  #watch(data: Buffer, from: number, to: number): void {
    if (to - from >= (this.#shortest[endingAt(data, to)] ?? 0)) {
      this.hasWatched ||= this.#isWatched(data, from, to);
    }
  }

  #isWatched(data: Buffer, from: number, to: number): boolean {
    for (const name of this.#watched) {
      const begin = to - name.length;
      if (begin < from || (begin > from + 1 && data[begin - 1] !== DOT)) continue;
      let at = 0;
      while (at < name.length && name[at] === ((data[begin + at] ?? 0) | LOWER)) at += 1;
      if (at === name.length) return true;
    }
    return false;
  }

  #fieldAt(data: Buffer, from: number, to: number): number {
    for (let field = 0; field < this.#names.length; field += 1) {
      const name = this.#names[field];
      if (name?.length !== to - from) continue;
      let at = 0;
      while (at < name.length && name[at] === data[from + at]) at += 1;
      if (at === name.length) return field;
    }
    return -1;
  }
}

const skipSpaces = (data: Buffer, from: number): number => {
  let at = from;
  while (data[at] === SPACE) at += 1;
  return at;
};
