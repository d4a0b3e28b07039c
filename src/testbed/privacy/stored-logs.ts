/**
 * Limits the size of the logs in a run's folder. A long log keeps its start and its end. While a
 * run lasts, its own logs stay whole, since their readers remember positions in them.
 */

import { cpSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesAt } from '../../model/file-part.ts';

const HEAD_BYTES = 64 * 1_024;
const TAIL_BYTES = 2 * 1_024 * 1_024;
/** This leaves room for the note, so that no log is shortened twice. */
const MOST_BYTES = HEAD_BYTES + TAIL_BYTES + 100;

export const isLog = (name: string): boolean => /\.(?:log|out)$/.test(name);

/**
 * Undefined unless the file is a long log. Only whole lines are kept, because the mask could miss
 * what remains of a secret that was cut.
 */
export const shortened = (file: string): Buffer | undefined => {
  const { size } = statSync(file);
  if (!isLog(file) || size <= MOST_BYTES) return undefined;
  const start = bytesAt(file, 0, HEAD_BYTES);
  const end = bytesAt(file, size - TAIL_BYTES, TAIL_BYTES);
  const head = start.subarray(0, start.lastIndexOf('\n') + 1);
  const tail = end.subarray(end.includes('\n') ? end.indexOf('\n') + 1 : end.length);
  const note = `[redlock-chaos has left out ${size - head.length - tail.length} bytes here]\n`;
  return Buffer.concat([head, Buffer.from(note), tail]);
};

/** @param isWanted chooses among the names in the folder `from` */
export const copyLogs = (from: string, to: string, isWanted = (_name: string) => true): void => {
  for (const name of readdirSync(from).filter(isWanted)) {
    const content = shortened(join(from, name));
    if (content) writeFileSync(join(to, name), content);
    else cpSync(join(from, name), join(to, name), { recursive: true });
  }
};

export const shortenLogs = (folder: string): void => {
  for (const name of readdirSync(folder)) {
    const content = shortened(join(folder, name));
    if (content) writeFileSync(join(folder, name), content);
  }
};
