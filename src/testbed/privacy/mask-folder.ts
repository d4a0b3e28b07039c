/** Rewrites the files of a run's folder without their secrets and tokens. */

import {
  closeSync,
  existsSync,
  fstatSync,
  futimesSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { messageOf } from '../../model/errors.ts';
import type { Mask } from './mask.ts';

const BLOCK_BYTES = 1_024 * 1_024;
/** A line is divided at this size, since it could outgrow the memory. */
const LONGEST_LINE = 32 * BLOCK_BYTES;

function* blocksOfLines(descriptor: number): Generator<Buffer> {
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  let rest = Buffer.alloc(0);
  for (let size = readSync(descriptor, block); size > 0; size = readSync(descriptor, block)) {
    const bytes = Buffer.concat([rest, block.subarray(0, size)]);
    const end = bytes.length > LONGEST_LINE ? bytes.length : bytes.lastIndexOf('\n') + 1;
    yield bytes.subarray(0, end);
    rest = bytes.subarray(end);
  }
  yield rest;
}

const maskedLines = (name: string, lines: Buffer, mask: Mask): Buffer => {
  // A replay works from these two.
  const hidden =
    name === 'run.json' || name === 'docker-compose.yml' ? 'secrets' : 'secrets and tokens';
  // A log need not be in UTF-8, and Latin-1 keeps any bytes as they are.
  return /\.jsonl?$/.test(name)
    ? Buffer.from(mask.json(lines.toString(), hidden))
    : Buffer.from(mask.text(lines.toString('latin1'), hidden), 'latin1');
};

/** The file is replaced, so that a process that still has it open can add nothing to it. */
const maskFile = (file: string, mask: Mask): void => {
  const draft = `${file}.masked`;
  const source = openSync(file, 'r');
  using _source = { [Symbol.dispose]: () => closeSync(source) };
  const { mode, atime, mtime } = fstatSync(source);
  const target = openSync(draft, 'w', mode);
  using _target = { [Symbol.dispose]: () => closeSync(target) };
  for (const lines of blocksOfLines(source)) {
    writeFileSync(target, maskedLines(basename(file), lines, mask));
  }
  // The latest run with a finding is chosen by the time of its result.
  futimesSync(target, atime, mtime);
  renameSync(draft, file);
};

/**
 * A file that cannot be rewritten, as on a full disk, is removed.
 * @returns a message for each such file
 */
export const maskFolder = (folder: string, mask: Mask): string[] => {
  if (mask.isEmpty || !existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return maskFolder(path, mask);
    if (!entry.isFile()) return [];
    try {
      maskFile(path, mask);
      return [];
    } catch (error) {
      for (const file of [path, `${path}.masked`]) rmSync(file, { force: true });
      return `removed ${path}, because its secrets could not be hidden (${messageOf(error)}). Is the disk full?`;
    }
  });
};
