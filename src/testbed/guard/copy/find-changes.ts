/**
 * Finds out what the user's commands have done in the copy. A file's name need not be UTF-8, so the
 * paths here are *raw*: each character is one byte.
 */

import {
  accessSync,
  closeSync,
  constants,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { orEmpty, orUndefined } from '../../../model/or-undefined.ts';
import { isWithin } from './paths.ts';

export const rawOf = (path: string): string => Buffer.from(path).toString('latin1');
export const bytesOf = (raw: string): Buffer => Buffer.from(raw, 'latin1');

export interface Change {
  /** `added` is what can be put among the user's files. For a folder, that is all within it. */
  readonly kind: 'added' | 'changed' | 'removed';
  readonly path: string;
}

/**
 * The files of installed packages, of a repository and of an embedded database belong together. An
 * upgrade's new files would break the old version, and a database would read a new log as its own.
 */
const NAME_OF_UNIT = /^(node_modules|site-packages|dist-packages|vendor|\.git)$/;
const FILE_OF_UNIT =
  /^(pyvenv\.cfg|PG_VERSION|MANIFEST(-\d+)?|WiredTiger|service\.properties|segments_\w+|.*\.aof\.manifest)$/;
/** SQLite would apply such a file to the user's unchanged database. */
const JOURNAL_ENDING = /-(journal|wal|shm)$/;

const CHUNK_BYTES = 64 * 1_024;

const statsOf = (path: string): Stats | undefined => orUndefined(() => lstatSync(bytesOf(path)));

const namesIn = (folder: string): readonly string[] =>
  orEmpty(() => readdirSync(bytesOf(folder), 'latin1'));

const succeeds = (attempt: () => unknown): boolean =>
  orEmpty(() => [attempt()]).some((result) => result !== false);

const haveSameBytes = (files: readonly string[]): boolean => {
  using open = new DisposableStack();
  const readers = files.map((file) => {
    const descriptor = open.adopt(openSync(bytesOf(file), 'r'), closeSync);
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    return () => chunk.subarray(0, readSync(descriptor, chunk));
  });
  for (;;) {
    const [one, other] = readers.map((read) => read()) as [Buffer, Buffer];
    if (!one.equals(other)) return false;
    if (one.length === 0) return true;
  }
};

/** The kernel copies a file as soon as a command opens it for writing, or touches it. */
const isUnchanged = (copy: string, ofCopy: Stats, path: string, real: Stats): boolean => {
  if (ofCopy.isSymbolicLink() && real.isSymbolicLink()) {
    return readlinkSync(bytesOf(copy), 'latin1') === readlinkSync(bytesOf(path), 'latin1');
  }
  if (!ofCopy.isFile() || !real.isFile() || ofCopy.size !== real.size) return false;
  return ofCopy.mtimeMs === real.mtimeMs || haveSameBytes([copy, path]);
};

const canAdd = (path: string): boolean => {
  if (JOURNAL_ENDING.test(path) && statsOf(path.replace(JOURNAL_ENDING, ''))) return false;
  return succeeds(() => accessSync(bytesOf(dirname(path)), constants.W_OK));
};

const isUnit = (folder: string): boolean =>
  NAME_OF_UNIT.test(basename(folder)) || namesIn(folder).some((name) => FILE_OF_UNIT.test(name));

const changesAt = (copy: string, path: string, premade: readonly string[]): Change[] => {
  const ofCopy = statsOf(copy);
  const real = statsOf(path);
  // An overlay marks a removed entry with a device file.
  if (ofCopy?.isCharacterDevice()) return [{ kind: 'removed', path }];
  if (!ofCopy || ofCopy.isSocket() || ofCopy.isFIFO()) return [];
  if (!real) {
    if (premade.some((folder) => isWithin(path, folder))) return [];
    return [{ kind: canAdd(path) ? 'added' : 'changed', path }];
  }
  if (ofCopy.isDirectory() && real.isDirectory()) return changesIn(copy, path, premade);
  return succeeds(() => isUnchanged(copy, ofCopy, path, real)) ? [] : [{ kind: 'changed', path }];
};

/**
 * @param layer the folder in which an overlay keeps what was written below `folder`
 * @param premade the folders that the test has made in the copy
 */
export const changesIn = (layer: string, folder: string, premade: readonly string[]): Change[] => {
  const changes = namesIn(layer).flatMap((name) =>
    changesAt(join(layer, name), join(folder, name), premade),
  );
  if (changes.every(({ kind }) => kind === 'added') || !isUnit(folder)) return changes;
  return changes.map(({ kind, path }) => ({ kind: kind === 'added' ? 'changed' : kind, path }));
};
