/**
 * A minimal decoder for HPACK, the header compression of HTTP/2 (RFC 7541). The test records
 * clients' gRPC calls to etcd, and needs only each call's method (`:path`) and status from the
 * headers. One decoder serves one direction of a connection, because headers refer to earlier ones.
 */

/**
 * The symbols of the Huffman code in appendix B, by the length of their code in bits. The code is
 * canonical: the symbols of one length have consecutive codes, so the codes need not be listed.
 * Symbols with longer codes are not printable.
 */
const SYMBOLS: Readonly<Record<number, string>> = {
  5: '012aceiost',
  6: ' %-./3456789=A_bdfghlmnpru',
  7: ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz',
  8: '&*,;XZ',
  10: '!"()?',
  11: "'+|",
  12: '#>',
  13: '\0$@[]~',
  14: '^}',
  15: '<`{',
  19: '\\',
};
const LONGEST_CODE = 19;

/** Decodes a Huffman-coded string. It stops at the first symbol that is not printable. */
const fromHuffman = (bytes: Buffer): string => {
  let text = '';
  // `rank` is the position of the bits so far among the codes of their length. For example, 00011
  // has rank 3, which is `a`. 01010 has rank 10, and only ten codes have five bits. So the code is
  // longer, and a further 1 gives rank (10 - 10) * 2 + 1 among those of six bits, which is `%`.
  let rank = 0;
  let length = 0;
  for (let bit = 0; bit < bytes.length * 8 && length < LONGEST_CODE; bit++) {
    rank = rank * 2 + ((bytes.readUInt8(bit >> 3) >> (7 - (bit & 7))) & 1);
    length += 1;
    const symbols = SYMBOLS[length] ?? '';
    if (rank < symbols.length) {
      text += symbols[rank];
      rank = 0;
      length = 0;
    } else {
      rank -= symbols.length;
    }
  }
  return text;
};

type Header = readonly [name: string, value: string];

const STATIC_TABLE_SIZE = 61;
const STATIC_TABLE: Readonly<Record<number, Header>> = {
  4: [':path', '/'],
  5: [':path', '/index.html'],
};
/**
 * The decoder ignores the table size that the encoder announces. An encoder never refers to an
 * entry that it has evicted, so keeping too many is harmless. 2,048 entries are enough to fill a
 * table of 64 KiB.
 */
const MAX_ENTRIES = 2_048;

export class HeaderDecoder {
  /** The dynamic table, with the newest entry first. */
  readonly #table: Header[] = [];

  #entry(index: number): Header {
    const entry =
      index <= STATIC_TABLE_SIZE
        ? (STATIC_TABLE[index] ?? ['', ''])
        : this.#table[index - STATIC_TABLE_SIZE - 1];
    if (!entry) throw new RangeError(`HPACK has no entry ${index}`);
    return entry;
  }

  /**
   * Decodes one header block. Of HPACK's predefined headers (the static table), only `:path` is
   * needed, and the others get an empty name.
   * @throws RangeError if the block is malformed
   */
  decode(block: Buffer): ReadonlyMap<string, string> {
    let at = 0;
    /** Reads an integer that begins in the lowest `bits` of the current byte (section 5.1). */
    const readInteger = (bits: number): number => {
      const prefixMax = (1 << bits) - 1;
      let value = block.readUInt8(at++) & prefixMax;
      for (let more = value === prefixMax, weight = 1; more; weight *= 128) {
        const byte = block.readUInt8(at++);
        value += (byte & 127) * weight;
        more = byte > 127;
      }
      return value;
    };
    const readString = (): string => {
      const isHuffmanCoded = block.readUInt8(at) > 127;
      const length = readInteger(7);
      const bytes = block.subarray(at, at + length);
      at += length;
      return isHuffmanCoded ? fromHuffman(bytes) : bytes.toString('latin1');
    };
    const readLiteral = (bits: number): Header => {
      const index = readInteger(bits);
      return [index === 0 ? readString() : this.#entry(index)[0], readString()];
    };
    const headers: Header[] = [];
    while (at < block.length) {
      const firstByte = block.readUInt8(at);
      // The high bits tell the form (section 6): an index, a literal that joins the table, an
      // update of the table's size, or a literal that does not join it.
      if (firstByte >= 0x80) {
        headers.push(this.#entry(readInteger(7)));
      } else if (firstByte >= 0x40) {
        const header = readLiteral(6);
        headers.push(header);
        if (this.#table.unshift(header) > MAX_ENTRIES) this.#table.pop();
      } else if (firstByte >= 0x20) {
        readInteger(5);
      } else {
        headers.push(readLiteral(4));
      }
    }
    return new Map(headers);
  }
}
