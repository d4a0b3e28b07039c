/** Decodes bytes that identify something, such as a line of a log or a key of Redis. */

import { isUtf8 } from 'node:buffer';

const singleByteDecoder = new TextDecoder('windows-1252');

/**
 * Invalid UTF-8 gets one character for each byte, since a decoder's replacement characters would
 * make two binary keys, or `Müller` and `Möller` in Windows-1252, look equal.
 */
export const textOf = (bytes: Buffer): string => {
  const text = bytes.toString('utf8');
  return text.includes('\ufffd') && !isUtf8(bytes) ? singleByteDecoder.decode(bytes) : text;
};
