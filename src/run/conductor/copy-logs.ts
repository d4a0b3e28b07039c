/**
 * Copies the logs of a run into an excerpt. An application that logs each query writes as much as
 * the history, so a long log keeps only its start and its latest part.
 */

import {
  closeSync,
  cpSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

const HEAD_BYTES = 64 * 1_024;
const TAIL_BYTES = 2 * 1_024 * 1_024;

const shortenedLog = (file: string, size: number): Buffer => {
  const descriptor = openSync(file, 'r');
  using _ = { [Symbol.dispose]: () => closeSync(descriptor) };
  const read = (position: number, length: number): Buffer => {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, length, position));
  };
  return Buffer.concat([
    read(0, HEAD_BYTES),
    Buffer.from(`\n[redlock-chaos has left out ${size - HEAD_BYTES - TAIL_BYTES} bytes here]\n`),
    read(size - TAIL_BYTES, TAIL_BYTES),
  ]);
};

export const copyLogs = (from: string, to: string): void => {
  for (const name of readdirSync(from)) {
    const file = join(from, name);
    const { size } = statSync(file);
    const isLong = name.endsWith('.log') && size > HEAD_BYTES + TAIL_BYTES;
    if (isLong) writeFileSync(join(to, name), shortenedLog(file, size));
    else cpSync(file, join(to, name), { recursive: true });
  }
};
