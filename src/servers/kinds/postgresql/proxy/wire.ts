/**
 * Splits the bytes of a PostgreSQL connection into messages (protocol version 3), and reads a few
 * of their fields. A message is a type character, a 32-bit length that includes itself, and a body.
 * The package `pg-protocol` does not serve here: it reads only the server's side, and drops the
 * bytes, which the proxy must forward.
 */

/** The server's own limit for the size of a message. */
const LONGEST_MESSAGE = 2 ** 30;
const LONGEST_STARTUP_MESSAGE = 10_000;
const LENGTH_SIZE = 4;
export const HEADER = 1 + LENGTH_SIZE;

/**
 * Collects one direction of a connection. Chunks are joined only when a message is complete, so a
 * long one is not copied again for each chunk.
 */
export class MessageBuffer {
  readonly #chunks: Buffer[] = [];
  /** How many bytes of the first chunk have been consumed. */
  #start = 0;
  #size = 0;

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
  }

  /** The first chunk, made to hold the next `count` bytes. Undefined if fewer have arrived. */
  #chunkWith(count: number): Buffer | undefined {
    if (this.#size < count) return undefined;
    if ((this.#chunks[0]?.length ?? 0) < this.#start + count)
      this.add(Buffer.concat(this.takeAll()));
    return this.#chunks[0];
  }

  /** The next `count` bytes, without consuming them. Undefined if fewer have arrived. */
  peek(count: number): Buffer | undefined {
    return this.#chunkWith(count)?.subarray(this.#start, this.#start + count);
  }

  /**
   * The next message, if it is complete. A client's messages up to its startup message have no type
   * character.
   * @throws if its length is impossible
   */
  peekMessage(hasType = true): Buffer | undefined {
    const offset = Number(hasType);
    const length = this.#chunkWith(offset + LENGTH_SIZE)?.readInt32BE(this.#start + offset);
    if (length === undefined) return undefined;
    if (length < LENGTH_SIZE || length > (hasType ? LONGEST_MESSAGE : LONGEST_STARTUP_MESSAGE)) {
      throw new Error('not a message of PostgreSQL');
    }
    return this.peek(offset + length);
  }

  /** Consumes the bytes that `peek` or `peekMessage` has just returned. */
  skip({ length }: Buffer): void {
    this.#start += length;
    this.#size -= length;
    if (this.#start !== this.#chunks[0]?.length) return;
    this.#chunks.shift();
    this.#start = 0;
  }

  takeAll(): Buffer[] {
    const chunks = this.#chunks.splice(0);
    if (chunks[0]) chunks[0] = chunks[0].subarray(this.#start);
    this.#start = 0;
    this.#size = 0;
    return chunks;
  }
}

export const typeOf = (message: Buffer): string => String.fromCharCode(message[0] ?? 0);

/** Strings are cut to this many bytes, since a statement with its values may have megabytes. */
export const LONGEST_STRING = 16_384;

/** The first `count` zero-terminated strings of a message. */
export const stringsOf = (message: Buffer, count: number): string[] => {
  const strings: string[] = [];
  for (let at = HEADER; strings.length < count;) {
    const end = message.indexOf(0, at);
    if (end < 0) break;
    strings.push(message.toString('utf8', at, Math.min(end, at + LONGEST_STRING)));
    at = end + 1;
  }
  return strings;
};

/** The SQLSTATE and the message of an error or a notice. */
export const reportIn = (message: Buffer): { readonly code: string; readonly text: string } => {
  const fields = stringsOf(message, Number.POSITIVE_INFINITY);
  const field = (letter: string): string =>
    fields.find((text) => text.startsWith(letter))?.slice(1) ?? '';
  return { code: field('C'), text: field('M') };
};

/** The value of a row whose first column is a boolean, in text or in binary. */
export const booleanIn = (row: Buffer): boolean | undefined => {
  // A row has the number of its columns (two bytes), and then the length and value of each.
  const valueAt = HEADER + 2 + LENGTH_SIZE;
  if (row.length <= valueAt || row.readInt32BE(valueAt - LENGTH_SIZE) !== 1) return undefined;
  return { t: true, '\x01': true, f: false, '\0': false }[String.fromCharCode(row[valueAt] ?? 0)];
};

export const encode = (type: string, body: string): Buffer => {
  const message = Buffer.from(`${type}\0\0\0\0${body}`);
  message.writeInt32BE(message.length - 1, 1);
  return message;
};
