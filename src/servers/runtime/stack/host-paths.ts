/** Looks at the paths of this machine that a compose file mounts. */
import { readdirSync, realpathSync, type Stats, statSync } from 'node:fs';

/** Compose writes a literal `$` as `$$`. */
export const unescapedPath = (written: string): string => written.replaceAll('$$', '$');

/** Every container has these devices anyway. */
const COMMON_DEVICE = /^\/dev\/(null|zero|u?random)$/;
const KERNEL_PATH = /^\/((proc|sys)(\/|$)|dev$|$)/;

export const statOf = (written: string): Stats | undefined => {
  try {
    return statSync(unescapedPath(written));
  } catch {
    return undefined;
  }
};

/** `missing` also if this user may not look at it. */
export const kindAt = (
  written: string,
): 'file' | 'folder' | 'missing' | 'socket' | 'pipe' | 'device' | 'system path' => {
  const stats = statOf(written);
  if (!stats) return 'missing';
  if (stats.isSocket()) return 'socket';
  if (stats.isFIFO()) return 'pipe';
  const path = realpathSync(unescapedPath(written));
  if (KERNEL_PATH.test(path)) return 'system path';
  if (stats.isDirectory()) return 'folder';
  return stats.isFile() || COMMON_DEVICE.test(path) ? 'file' : 'device';
};

export const hasReadableFiles = (written: string): boolean => {
  try {
    return readdirSync(unescapedPath(written)).some((name) => !name.startsWith('.'));
  } catch {
    return false; // it is missing, or belongs to the user of a server
  }
};
