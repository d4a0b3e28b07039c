/** Reads what an instance prints from a certain moment on. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';

const MOST_BYTES = 2_000_000;

const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

/** Returns a function that gives what has been added to the file so far. */
export const watchOutput = (file: string): (() => string) => {
  const start = sizeOf(file);
  return () => {
    const length = Math.min(sizeOf(file) - start, MOST_BYTES);
    if (length <= 0) return '';
    const buffer = Buffer.alloc(length);
    const descriptor = openSync(file, 'r');
    try {
      return buffer.toString('utf8', 0, readSync(descriptor, buffer, 0, length, start));
    } finally {
      closeSync(descriptor);
    }
  };
};
