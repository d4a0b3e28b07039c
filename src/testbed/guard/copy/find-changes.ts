/**
 * Finds out what the user's commands have done in the copy. A file's name need not be UTF-8, so the
 * paths here are *raw*: each character is one byte.
 */

import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { access, constants, lstat, readdir, readlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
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

const statsOf = (path: string): Promise<Stats | undefined> =>
  lstat(bytesOf(path)).catch(() => undefined);

const namesIn = (folder: string): Promise<string[]> =>
  readdir(bytesOf(folder), 'latin1').catch(() => []);

const digestOf = async (file: string): Promise<string> => {
  const hash = createHash('sha1');
  await pipeline(createReadStream(bytesOf(file)), hash);
  return hash.digest('hex');
};

/** The kernel copies a file as soon as a command opens it for writing, or touches it. */
const isUnchanged = async (copy: string, ofCopy: Stats, path: string, real: Stats) => {
  if (ofCopy.isSymbolicLink() && real.isSymbolicLink()) {
    return (await readlink(bytesOf(copy), 'latin1')) === (await readlink(bytesOf(path), 'latin1'));
  }
  if (!ofCopy.isFile() || !real.isFile() || ofCopy.size !== real.size) return false;
  return ofCopy.mtimeMs === real.mtimeMs || (await digestOf(copy)) === (await digestOf(path));
};

const canAdd = async (path: string): Promise<boolean> => {
  if (JOURNAL_ENDING.test(path) && (await statsOf(path.replace(JOURNAL_ENDING, '')))) return false;
  return await access(bytesOf(dirname(path)), constants.W_OK).then(
    () => true,
    () => false,
  );
};

const isUnit = async (folder: string): Promise<boolean> =>
  NAME_OF_UNIT.test(basename(folder)) ||
  (await namesIn(folder)).some((name) => FILE_OF_UNIT.test(name));

const changesAt = async (
  copy: string,
  path: string,
  premade: readonly string[],
): Promise<Change[]> => {
  const [ofCopy, real] = await Promise.all([statsOf(copy), statsOf(path)]);
  // An overlay marks a removed entry with a device file.
  if (ofCopy?.isCharacterDevice()) return [{ kind: 'removed', path }];
  if (!ofCopy || ofCopy.isSocket() || ofCopy.isFIFO()) return [];
  if (!real) {
    if (premade.some((folder) => isWithin(path, folder))) return [];
    return [{ kind: (await canAdd(path)) ? 'added' : 'changed', path }];
  }
  if (ofCopy.isDirectory() && real.isDirectory()) return await changesIn(copy, path, premade);
  const isSame = await isUnchanged(copy, ofCopy, path, real).catch(() => false);
  return isSame ? [] : [{ kind: 'changed', path }];
};

/**
 * @param layer the folder in which an overlay keeps what was written below `folder`
 * @param premade the folders that the test has made in the copy
 */
export const changesIn = async (
  layer: string,
  folder: string,
  premade: readonly string[],
): Promise<Change[]> => {
  const ofEntries: Change[][] = [];
  for (const name of await namesIn(layer)) {
    ofEntries.push(await changesAt(join(layer, name), join(folder, name), premade));
  }
  const changes = ofEntries.flat();
  if (changes.every(({ kind }) => kind === 'added') || !(await isUnit(folder))) return changes;
  return changes.map(({ kind, path }) => ({ kind: kind === 'added' ? 'changed' : kind, path }));
};
