/**
 * Reads the fencing token of a custom lock, which may be written in decimal, or in hexadecimal as
 * ZooKeeper's `0x2a`.
 */

const WHOLE_NUMBER = /^(\d+|0x[\da-f]+)$/i;

/**
 * In decimal and without leading zeros, as the resource compares tokens. Undefined if it is no
 * whole number.
 */
export const parseFencingToken = (text: string): string | undefined =>
  WHOLE_NUMBER.test(text) ? String(BigInt(text)) : undefined;
