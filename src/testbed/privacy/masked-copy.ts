/** Copies the files of a run without their secrets and tokens. */

import {
  closeSync,
  existsSync,
  fstatSync,
  futimesSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Draft } from '../../model/replace-file.ts';
import type { Mask } from './mask.ts';
import { shortened } from './stored-logs.ts';

const BLOCK_BYTES = 128 * 1_024;
/** A line is divided at this size, since it could outgrow the memory. */
const LONGEST_LINE = 16 * 1_024 * 1_024;
/** A later command works from these, and cannot turn the label of a token back. */
const KEEP_TOKENS = ['run.json', 'docker-compose.yml', 'hunt.json'];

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

/** @param lines whole lines of the file `name`, so that no secret is divided */
export const maskedLines = (name: string, lines: Buffer, mask: Mask): Buffer => {
  if (mask.isEmpty) return lines;
  const hidden = KEEP_TOKENS.includes(name) ? 'secrets' : 'secrets and tokens';
  // A log need not be in UTF-8, and Latin-1 keeps any bytes as they are.
  return /\.jsonl?$/.test(name)
    ? Buffer.from(mask.json(lines.toString(), hidden))
    : Buffer.from(mask.text(lines.toString('latin1'), hidden), 'latin1');
};

/** Work that pauses after each block, so that the caller can let other runs go on meanwhile. */
export type Steps = Generator<void, void>;

export const finish = (steps: Steps): void => {
  for (const _ of steps);
};

function* copyFile(from: string, to: string, mask: Mask): Steps {
  const source = openSync(from, 'r');
  using _ = { [Symbol.dispose]: () => closeSync(source) };
  using draft = new Draft(to);
  const shortLog = shortened(from);
  for (const lines of shortLog ? [shortLog] : blocksOfLines(source)) {
    writeFileSync(draft.descriptor, maskedLines(basename(from), lines, mask));
    yield;
  }
  // The latest run with a finding is chosen by the time of its result.
  const { atime, mtime } = fstatSync(source);
  futimesSync(draft.descriptor, atime, mtime);
  draft.commit();
}

const filesIn = (folder: string, below = ''): string[] =>
  readdirSync(join(folder, below), { withFileTypes: true }).flatMap((entry) => {
    const name = join(below, entry.name);
    if (entry.isDirectory()) return filesIn(folder, name);
    return entry.isFile() ? [name] : [];
  });

/**
 * Writes a masked copy of each file below `from` whose name passes the filter. Of a long log, only
 * the start and the end are copied.
 */
export function* copyMasked(
  from: string,
  to: string,
  mask: Mask,
  isWanted = (_name: string) => true,
): Steps {
  for (const name of filesIn(from).filter(isWanted)) {
    mkdirSync(dirname(join(to, name)), { recursive: true });
    yield* copyFile(join(from, name), join(to, name), mask);
  }
}

/** For a secret that was not known at first. A file that cannot be rewritten is removed. */
export const maskAgain = (folder: string, mask: Mask): void => {
  for (const name of existsSync(folder) ? filesIn(folder) : []) {
    const file = join(folder, name);
    try {
      finish(copyFile(file, file, mask));
    } catch {
      rmSync(file, { force: true });
    }
  }
};
