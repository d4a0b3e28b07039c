/**
 * Reads the fencing token that the user's lock reports with a grant. It may be written in decimal,
 * or in hexadecimal as ZooKeeper's `0x2a`.
 */

const WHOLE_NUMBER = /^(\d+|0x[\da-f]+)$/i;

/**
 * @returns the token in decimal and without leading zeros, the form in which tokens are compared;
 *   undefined if it is no whole number
 */
export const parseFencingToken = (text: string): string | undefined =>
  WHOLE_NUMBER.test(text) ? String(BigInt(text)) : undefined;
