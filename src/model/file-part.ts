/** Reads a part of a file that may be too large to read whole. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';

/** The result is shorter if the file ends before. */
export const bytesAt = (file: string, position: number, length: number): Buffer => {
  const descriptor = openSync(file, 'r');
  using _ = { [Symbol.dispose]: () => closeSync(descriptor) };
  const bytes = Buffer.allocUnsafe(length);
  return bytes.subarray(0, readSync(descriptor, bytes, 0, length, position));
};

/** @param since leaves out this many bytes at the beginning of the file */
export const tailOf = (file: string, mostBytes: number, since = 0): string =>
  bytesAt(file, Math.max(since, statSync(file).size - mostBytes), mostBytes).toString();
