/**
 * Keeps the list of the runs that are not stored yet. It is on the disk, so that it outlives a
 * command that is killed: beside the private folder of each such run lies a link to its run folder.
 */

import { existsSync, readdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Mask } from './mask.ts';
import { copyMasked, finish } from './masked-copy.ts';

const LINK = '.link';

export const markUnstored = (privateFolder: string, runFolder: string): void =>
  symlinkSync(runFolder, privateFolder + LINK);

export const markStored = (privateFolder: string): void =>
  rmSync(privateFolder + LINK, { force: true });

/** Stores what the unfinished runs have recorded, and removes `root` with all private folders. */
export const storeRestAndRemove = (root: string, mask: Mask): void => {
  const names = existsSync(root) ? readdirSync(root) : [];
  for (const link of names.filter((name) => name.endsWith(LINK))) {
    const runFolder = readlinkSync(join(root, link));
    try {
      if (!existsSync(runFolder)) continue;
      finish(copyMasked(join(root, link.slice(0, -LINK.length)), runFolder, mask));
    } catch {
      // The command has ended, so the error cannot be reported. The unmasked files must still be
      // removed below.
    }
  }
  rmSync(root, { recursive: true, force: true, maxRetries: 3 });
};
