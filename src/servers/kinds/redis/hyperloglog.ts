/**
 * Decodes a HyperLogLog into its registers, as `hyperloglog.c` of Redis describes them, so that two
 * values can be compared. Equal values may differ in their bytes: there is a dense and a sparse
 * encoding, and PFCOUNT writes its result into the header.
 */

const HEADER_BYTES = 16;
const REGISTERS = 16_384;
const DENSE_BITS = 6;

const denseRegisters = (body: Buffer): Uint8Array | undefined => {
  if (body.length * 8 !== REGISTERS * DENSE_BITS) return undefined;
  return new Uint8Array(REGISTERS).map((_, index) => {
    const bit = index * DENSE_BITS;
    const word = (body[bit >> 3] ?? 0) | ((body[(bit >> 3) + 1] ?? 0) << 8);
    return (word >> (bit % 8)) & 0x3f;
  });
};

/**
 * The sparse encoding is a series of runs. In bits, `1vvvvvxx` stands for x + 1 registers with the
 * value v + 1. `01xxxxxx xxxxxxxx` and `00xxxxxx` stand for x + 1 registers with the value 0.
 */
const sparseRegisters = (body: Buffer): Uint8Array | undefined => {
  const registers = new Uint8Array(REGISTERS);
  const bytes = body.values();
  let filled = 0;
  for (const byte of bytes) {
    if (byte & 0x80) {
      const length = (byte & 0x03) + 1;
      registers.fill(((byte >> 2) & 0x1f) + 1, filled, filled + length);
      filled += length;
    } else if (byte & 0x40) {
      filled += ((byte & 0x3f) << 8) + (bytes.next().value ?? 0) + 1;
    } else {
      filled += byte + 1;
    }
  }
  return filled === REGISTERS ? registers : undefined;
};

/** Undefined if this string is no HyperLogLog. */
export const registersOf = (value: Buffer): Uint8Array | undefined => {
  const magicAndEncoding = value.toString('latin1', 0, 5);
  const body = value.subarray(HEADER_BYTES);
  if (magicAndEncoding === 'HYLL\x00') return denseRegisters(body);
  return magicAndEncoding === 'HYLL\x01' ? sparseRegisters(body) : undefined;
};
