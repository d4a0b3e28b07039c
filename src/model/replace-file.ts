/**
 * Replaces a file in one step, so that a full disk, a kill or a reader at the wrong moment meets the
 * old content or the new one, and never a part. `write-file-atomic` does not fit: it writes once
 * without checking the count of bytes, and so takes a file that a full disk has cut for a whole one.
 */

import { randomUUID } from 'node:crypto';
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  lstatSync,
  openSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

/** The file to which symbolic links lead. Unlike with `realpath`, that file may be missing. */
export const targetOf = (path: string): string => {
  if (statSync(path, { throwIfNoEntry: false })) return realpathSync(path);
  if (!lstatSync(path, { throwIfNoEntry: false })) return path;
  return targetOf(resolve(realpathSync(dirname(path)), readlinkSync(path)));
};

/** The new content of a file, beside it. Without `commit`, the file stays as it was. */
export class Draft implements Disposable {
  readonly descriptor: number;
  readonly #target: string;
  readonly #path: string;

  constructor(file: string) {
    this.#target = targetOf(file);
    this.#path = join(dirname(this.#target), `.${basename(this.#target)}.${randomUUID()}`);
    this.descriptor = openSync(this.#path, 'wx');
  }

  /** The file keeps its mode. If root replaces it, as in a container, it keeps its owner too. */
  commit(): void {
    const old = statSync(this.#target, { throwIfNoEntry: false });
    if (old && process.getuid?.() === 0) fchownSync(this.descriptor, old.uid, old.gid);
    if (old) fchmodSync(this.descriptor, old.mode);
    renameSync(this.#path, this.#target);
  }

  [Symbol.dispose](): void {
    closeSync(this.descriptor);
    rmSync(this.#path, { force: true });
  }
}

/** @param flush waits for the disk. Some file systems report only then that they are full. */
export const replaceFile = (
  file: string,
  content: string | Uint8Array,
  { flush = false } = {},
): void => {
  using draft = new Draft(file);
  writeFileSync(draft.descriptor, content);
  if (flush) fsyncSync(draft.descriptor);
  draft.commit();
};
