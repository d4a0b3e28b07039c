/** Reads what an instance prints from a certain moment on. */

import { statSync } from 'node:fs';
import { bytesAt } from '../../../../model/file-part.ts';

const MOST_BYTES = 2_000_000;

const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

/** Returns a function that gives what has been added to the file so far. */
export const watchOutput = (file: string): (() => string) => {
  const start = sizeOf(file);
  return () => {
    const length = Math.min(sizeOf(file) - start, MOST_BYTES);
    return length > 0 ? bytesAt(file, start, length).toString() : '';
  };
};
