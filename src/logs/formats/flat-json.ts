/**
 * Finds a few fields in one line of JSON by scanning its bytes, which takes a fraction of the time
 * of JSON.parse. It handles only flat objects such as `{"time":1,"msg":"lock acquired"}`, and tells
 * the caller when a line needs a real parser.
 *
 * `FlatReader` calls it for each of millions of log lines, so a scan allocates nothing: the result
 * is a pair of byte offsets for each wanted field.
 */

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const DOT = 0x2e;
const COLON = 0x3a;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const OPEN_LIST = 0x5b;
const SPACE = 0x20;
const CARRIAGE_RETURN = 0x0d;
const FIRST_LETTER_OF_NULL = 0x6e;

const LOWER_CASE_BIT = 0x20;

/**
 * Hashes the last two letters of the name that ends at `to` to a number below 1024, ignoring case.
 */
const endingAt = (data: Buffer, to: number): number =>
  (((data[to - 2] ?? 0) & 31) << 5) | ((data[to - 1] ?? 0) & 31);

/** Returned instead of an offset if the line needs JSON.parse. */
const NEEDS_PARSER = -1;
/** Stands for the index of a field that the caller did not ask for. */
const UNWANTED = -1;

export class FlatJson {
  readonly #names: readonly Buffer[];
  /** The length of each name. Comparing these first is faster than asking each buffer. */
  readonly #nameLengths: readonly number[];
  /**
   * After a scan: where the value of each wanted field begins and ends, without quotes, in the
   * order of `names`. `from` is -1 if the field is missing or null.
   */
  readonly from: Int32Array;
  readonly to: Int32Array;
  /**
   * After a scan: whether the line has a watched field, which is one of which only the presence
   * matters.
   */
  hasWatched = false;
  readonly #watched: readonly Buffer[];
  /**
   * For each pair of last letters (see `endingAt`), the length of the shortest watched name that
   * ends with them, or 255 if none does. A field whose name is shorter than that cannot be watched,
   * so one look-up rules out almost all fields.
   */
  readonly #shortestByEnding = new Uint8Array(1_024).fill(255);

  /**
   * @param names The fields whose values are wanted.
   * @param watched The names of the watched fields, in lower case. They match in any case, and
   * after a prefix such as `event.` or `_`.
   */
  constructor(names: readonly string[], watched: readonly string[]) {
    this.#watched = watched
      .map((name) => Buffer.from(name))
      .toSorted((one, other) => other.length - one.length);
    // The longest names come first, so the shortest one for each ending is written last.
    for (const name of this.#watched)
      this.#shortestByEnding[endingAt(name, name.length)] = name.length;
    this.#names = names.map((name) => Buffer.from(name));
    this.#nameLengths = this.#names.map(({ length }) => length);
    this.from = new Int32Array(names.length);
    this.to = new Int32Array(names.length);
  }

  /**
   * Scans the line between the offsets `begin` and `to`.
   * @returns false if the line needs JSON.parse: it has nested values, or escapes in a name or in
   *   the value of a wanted field
   */
  scan(data: Buffer, begin: number, to: number): boolean {
    const end = data[to - 1] === CARRIAGE_RETURN ? to - 1 : to;
    this.#reset();
    let at = begin;
    if (data[at] !== OPEN_BRACE) return false;
    // Each round scans one `"name": value`.
    do {
      at = skipSpaces(data, at + 1);
      if (data[at] !== QUOTE) return false;
      const nameFrom = at + 1;
      at = endOfUnescapedString(data, nameFrom, end);
      if (at === NEEDS_PARSER) return false;
      const field = this.#fieldAt(data, nameFrom, at);
      if (field === UNWANTED) this.#noteIfWatched(data, nameFrom, at);
      at = skipSpaces(data, at + 1);
      if (data[at] !== COLON) return false;
      at = this.#scanValue(data, skipSpaces(data, at + 1), end, field);
      if (at === NEEDS_PARSER) return false;
      at = skipSpaces(data, at);
    } while (data[at] === COMMA && at < end);
    return data[at] === CLOSE_BRACE && at === end - 1;
  }

  #reset(): void {
    // A call of `fill` costs more than this loop.
    for (let field = 0; field < this.from.length; field += 1) this.from[field] = -1;
    this.hasWatched = false;
  }

  /** Notes where the value of a wanted field is, and returns the offset after the value. */
  #scanValue(data: Buffer, from: number, end: number, field: number): number {
    const first = data[from];
    if (first === QUOTE) {
      if (field === UNWANTED) return endOfString(data, from + 1, end) + 1;
      const to = endOfUnescapedString(data, from + 1, end);
      if (to === NEEDS_PARSER) return NEEDS_PARSER;
      this.from[field] = from + 1;
      this.to[field] = to;
      return to + 1;
    }
    if (first === OPEN_BRACE || first === OPEN_LIST) return NEEDS_PARSER;
    const to = endOfLiteral(data, from, end);
    if (field !== UNWANTED && first !== FIRST_LETTER_OF_NULL) {
      this.from[field] = from;
      this.to[field] = to;
    }
    return to;
  }

  #noteIfWatched(data: Buffer, from: number, to: number): void {
    if (to - from >= (this.#shortestByEnding[endingAt(data, to)] ?? 0)) {
      this.hasWatched ||= this.#isWatched(data, from, to);
    }
  }

  #isWatched(data: Buffer, from: number, to: number): boolean {
    for (const name of this.#watched) {
      const begin = to - name.length;
      if (begin < from) continue;
      // The watched name may follow one character (`_status`), or a prefix with a dot
      // (`event.status`).
      if (begin > from + 1 && data[begin - 1] !== DOT) continue;
      let at = 0;
      while (at < name.length && name[at] === ((data[begin + at] ?? 0) | LOWER_CASE_BIT)) at += 1;
      if (at === name.length) return true;
    }
    return false;
  }

  /** The index in `names` of the name between these offsets, or `UNWANTED`. */
  #fieldAt(data: Buffer, from: number, to: number): number {
    for (let field = 0; field < this.#names.length; field += 1) {
      if (this.#nameLengths[field] !== to - from) continue;
      const name = this.#names[field] as Buffer;
      let at = 0;
      while (at < name.length && name[at] === data[from + at]) at += 1;
      if (at === name.length) return field;
    }
    return UNWANTED;
  }
}

const skipSpaces = (data: Buffer, from: number): number => {
  let at = from;
  while (data[at] === SPACE) at += 1;
  return at;
};

/** The offset of the closing quote, or `NEEDS_PARSER` if the string has an escape. */
const endOfUnescapedString = (data: Buffer, from: number, end: number): number => {
  let at = from;
  for (; at < end; at += 1) {
    // Reading each byte only once saves a fifth of the time.
    const byte = data[at];
    if (byte === QUOTE) break;
    if (byte === BACKSLASH) return NEEDS_PARSER;
  }
  return at;
};

/** The offset of the closing quote. Escaped characters are skipped. */
const endOfString = (data: Buffer, from: number, end: number): number => {
  let at = from;
  for (; at < end; at += 1) {
    const byte = data[at];
    if (byte === QUOTE) break;
    if (byte === BACKSLASH) at += 1;
  }
  return at;
};

/** The offset after a number, `true`, `false` or `null`. */
const endOfLiteral = (data: Buffer, from: number, end: number): number => {
  let at = from;
  for (; at < end; at += 1) {
    const byte = data[at];
    if (byte === COMMA || byte === CLOSE_BRACE || byte === SPACE) break;
  }
  return at;
};
