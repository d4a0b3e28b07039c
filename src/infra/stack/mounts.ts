/** Replaces mounts, so that a run writes to no volume or folder of the user. */
import { createHash } from 'node:crypto';
import { readdirSync, type Stats, statSync } from 'node:fs';
import type { Mount } from './project.ts';

/** Where images keep what a server writes. People seldom mark their scripts and settings as read-only, so the path has to tell. */
const DATA_PATH = /^\/(var\/(lib|opt)|bitnami)\/|(data|datadir|datalog|\blogs?|storage|store)(\b|_|\d)/i;

const pathOf = ({ source = '' }: Mount): string => source.replaceAll('$$', '$');

const statOf = (mount: Mount): Stats | undefined => {
  try {
    return statSync(pathOf(mount));
  } catch {
    return undefined;
  }
};

const hasReadableFiles = (mount: Mount): boolean => {
  try {
    return readdirSync(pathOf(mount)).some((name) => !name.startsWith('.'));
  } catch {
    return false; // it is missing, or belongs to the user of a server
  }
};

export const isSocketMount = (mount: Mount): boolean => mount.type === 'bind' && statOf(mount)?.isSocket() === true;

/** `isSetup`: such a service reads its input from folders with any name. A wrong guess is safe: the service fails to read or to write. */
export const isDataFolder = (mount: Mount, isSetup: boolean): boolean => {
  if (mount.type !== 'bind' || mount.read_only || statOf(mount)?.isDirectory() === false) return false;
  return !hasReadableFiles(mount) || (!isSetup && DATA_PATH.test(mount.target));
};

/** A data folder becomes a volume, and any other bind mount read-only. `dataFolders`: their paths on this machine. */
export const isolateMount = (mount: Mount, dataFolders: ReadonlySet<string | undefined>): Mount => {
  if (mount.type !== 'bind') return mount;
  const { source = '', target, read_only = false } = mount;
  if (!dataFolders.has(source)) return { type: 'bind', source, target, read_only: true, bind: { create_host_path: false } };
  return { type: 'volume', source: `folder-${createHash('sha256').update(source).digest('hex').slice(0, 8)}`, target, read_only };
};

export const namedVolumesIn = (mounts: readonly Mount[]): string[] =>
  mounts.flatMap(({ type, source }) => (type === 'volume' && source ? [source] : []));
