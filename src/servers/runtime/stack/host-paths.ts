/**
 * Looks at the paths on this machine that the user's compose file mounts, so that `--stack` can
 * decide whether to copy each into a run, or to refuse it. A `written` path is as
 * `docker compose config` prints it.
 */

import { readdirSync, realpathSync, type Stats, statSync } from 'node:fs';
import { orUndefined } from '../../../model/or-undefined.ts';

/** Compose writes a literal `$` as `$$`. */
export const unescaped = (written: string): string => written.replaceAll('$$', '$');

/** Every container has these devices anyway, so they count as harmless files. */
const COMMON_DEVICE = /^\/dev\/(null|zero|u?random)$/;
/** /proc and /sys with all that is in them, /dev itself, and the root folder. */
const KERNEL_PATH = /^\/((proc|sys)(\/|$)|dev$|$)/;

export const statOf = (written: string): Stats | undefined =>
  orUndefined(() => statSync(unescaped(written)));

/** What is at this path. It also counts as `missing` if this user may not look at it. */
export const kindAt = (
  written: string,
): 'file' | 'folder' | 'missing' | 'socket' | 'pipe' | 'device' | 'system path' => {
  const stats = statOf(written);
  if (!stats) return 'missing';
  if (stats.isSocket()) return 'socket';
  if (stats.isFIFO()) return 'pipe';
  const path = realpathSync(unescaped(written));
  if (KERNEL_PATH.test(path)) return 'system path';
  if (stats.isDirectory()) return 'folder';
  return stats.isFile() || COMMON_DEVICE.test(path) ? 'file' : 'device';
};

/** The names in a folder. Undefined if it is missing, or if this user may not list it. */
export const entriesOf = (written: string): string[] | undefined =>
  orUndefined(() => readdirSync(unescaped(written)));
