/**
 * Gives a folder a short second path: a link in /tmp. The path of a Unix socket may have only 107
 * bytes, on macOS 103, and our temporary folders use most of them. The link's name follows from the
 * folder's path, so the clean-up of a dead run finds the link too.
 */
import { hash } from 'node:crypto';
import { readlinkSync, symlinkSync, unlinkSync } from 'node:fs';
import { resolve } from 'node:path';

/** What the path of every link begins with. */
export const SHORT_PATH_START = '/tmp/rlc-';

const linkPathFor = (folder: string): string =>
  `${SHORT_PATH_START}${hash('sha256', folder).slice(0, 10)}`;

/**
 * Creates the link, and returns its path. If /tmp is read-only or the name is taken, it returns the
 * folder's own path.
 */
export const makeShortPath = (folder: string): string => {
  try {
    symlinkSync(resolve(folder), linkPathFor(folder));
    return linkPathFor(folder);
  } catch {
    return folder;
  }
};

export const removeShortPath = (folder: string): void => {
  try {
    if (readlinkSync(linkPathFor(folder)) === resolve(folder)) unlinkSync(linkPathFor(folder));
  } catch {} // the folder has no link
};
