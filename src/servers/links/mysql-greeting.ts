/**
 * Recognises the packet with which a MySQL server begins each connection, and reads what it offers.
 * The proxy needs that before it knows which protocol a connection speaks.
 */

/** Each packet begins with a length of three bytes, and a sequence number. */
export const HEADER = 4;

// Capability flags, which each side sends in its first packet. COMPRESS has those of zlib and zstd.
export const COMPRESS = 0x20 | (1 << 26);
export const SSL = 0x800;
export const DEPRECATE_EOF = 1 << 24;
export const QUERY_ATTRIBUTES = 1 << 27;

export const sizeOf = (packet: Buffer): number => HEADER + packet.readUIntLE(0, 3);

/** Whether this is a MySQL server's first packet, which begins with the protocol version 10. */
export const isMysqlGreeting = (chunk: Buffer): boolean =>
  chunk.length > HEADER && sizeOf(chunk) === chunk.length && chunk.readUInt16BE(3) === 10;

/**
 * The capability flags of a greeting. Their two halves lie at fixed distances from the end of the
 * server's version, a zero-terminated string.
 */
export const capabilitiesIn = (greeting: Buffer): number => {
  const at = greeting.indexOf(0, HEADER) + 14;
  return greeting.readUInt16LE(at) | (greeting.readUInt16LE(at + 5) << 16);
};
