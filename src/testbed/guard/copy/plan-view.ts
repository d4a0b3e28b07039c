/** Decides which mounts make up the view that the user's commands have of this machine's files. */

import { accessSync, constants, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { orEmpty } from '../../../model/or-undefined.ts';
import { realPathOf } from '../address.ts';
import { isWithin } from './paths.ts';

export type Access = 'copy' | 'read-only' | 'real';

export interface ViewPlan {
  /** The outer paths come first. Each entry decides for all below it that has none of its own. */
  readonly mounts: ReadonlyMap<string, Access>;
  /**
   * For an ordinary user, the kernel cannot copy a folder that has another owner or group. These
   * folders must be made in the copy beforehand, so that the commands can write there.
   */
  readonly premade: readonly string[];
}

const KERNEL_FOLDERS = ['/proc', '/sys', '/dev'];
const isOfKernel = (path: string): boolean => /^\/(proc|sys|dev(?!\/shm))(\/|$)/.test(path);

/** A look into a file system of the network may hang, and others hold no files of the user. */
const LOCAL_FILE_SYSTEM = /^(ext\d|xfs|btrfs|zfs|f2fs|bcachefs|tmpfs|overlay)$/;
/** These are large, and hold installed software. */
const NOT_SEARCHED = /^\/usr\/(share|lib|include)$|\/(node_modules|\.git)$/;
/** The search takes the nearest folders first. What it does not reach may be read-only. */
const MOST_FOLDERS = 3_000;

/** The path and the folders above it, the nearest first. */
const upwardsFrom = (path: string): string[] =>
  path === '/' ? [path] : [path, ...upwardsFrom(dirname(path))];

/** The entry that decides for a path. */
export const nearestIn = (entries: ReadonlyMap<string, unknown>, path: string): string =>
  upwardsFrom(path).find((folder) => entries.has(folder)) ?? '/';

/**
 * Whether each mount point of this machine is to be copied. See proc_pid_mountinfo(5).
 * @param workplaces folders that are copied on any kind of file system
 */
const mountPoints = (workplaces: readonly string[]): Map<string, boolean> => {
  const lines = readFileSync('/proc/self/mountinfo', 'utf8').trimEnd().split('\n');
  const mounts = new Map(
    lines.map((line) => {
      const [, path = '', mode, type = ''] = /^(?:\S+ ){4}(\S+) (\w+).*? - (\S+)/.exec(line) ?? [];
      const decoded = path.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(+`0o${code}`));
      return [decoded, { isWritable: mode === 'rw', isLocal: LOCAL_FILE_SYSTEM.test(type) }];
    }),
  );
  const ofWorkplaces = workplaces.map((folder) => nearestIn(mounts, folder));
  return new Map(
    [...mounts].map(([path, { isWritable, isLocal }]) => [
      path,
      isWritable && (isLocal || ofWorkplaces.includes(path)) && !isOfKernel(path),
    ]),
  );
};

const isWritableFolder = (path: string): boolean =>
  orEmpty(() => {
    accessSync(path, constants.W_OK);
    return [lstatSync(path)];
  }).some((stats) => stats.isDirectory());

const isOwn = (path: string): boolean =>
  orEmpty(() => [lstatSync(path)]).some(
    ({ uid, gid }) => uid === process.geteuid?.() && gid === process.getegid?.(),
  );

const entriesOf = (folder: string) => orEmpty(() => readdirSync(folder, { withFileTypes: true }));

/**
 * The writable folders at which something of the user's begins, such as the home folder, `/tmp`, or
 * a folder of the project that belongs to their second group. The outer ones come first.
 */
const usersFolders = (
  project: string,
  starts: readonly string[],
  isCopied: (path: string) => boolean,
): string[] => {
  const folders = new Set(starts.filter(isCopied));
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    if (folders.size > MOST_FOLDERS) break;
    if (NOT_SEARCHED.test(folder) || (isOwn(folder) && !isWithin(project, folder))) continue;
    const subfolders = entriesOf(folder).filter((entry) => entry.isDirectory());
    for (const { name } of subfolders) {
      if (isCopied(join(folder, name))) folders.add(join(folder, name));
    }
  }
  return [...folders].filter(isWritableFolder).sort();
};

/**
 * An ordinary user may put no overlay on a folder with a mount point below it, such as `/`. So each
 * of their folders gets its own, and all else is read-only.
 */
const planForUser = (
  project: string,
  workplaces: readonly string[],
  points: ReadonlyMap<string, boolean>,
): ViewPlan => {
  const isCopied = (path: string): boolean => points.get(nearestIn(points, path)) === true;
  const aboveMounts = new Set([...points.keys()].flatMap((path) => upwardsFrom(path).slice(1)));
  const mounts = new Map<string, Access>([['/', 'read-only']]);
  const cover = (path: string): void => {
    if (!isCopied(path) || !isWritableFolder(path)) return void mounts.set(path, 'read-only');
    if (!aboveMounts.has(path)) return void mounts.set(path, 'copy');
    // The folder can take new entries. Each of its present ones becomes a mount point, which no
    // command can remove or replace.
    mounts.set(path, 'real');
    for (const { name } of entriesOf(path)) cover(join(path, name));
  };
  const starts = [...workplaces.flatMap(upwardsFrom), ...points.keys()];
  const premade: string[] = [];
  for (const folder of usersFolders(project, starts, isCopied)) {
    const access = mounts.get(nearestIn(mounts, folder));
    if (access === 'read-only') cover(folder);
    else if (!mounts.has(folder) && !(isOwn(folder) && isOwn(dirname(folder))))
      premade.push(folder);
  }
  return { mounts, premade };
};

const planForRoot = (points: ReadonlyMap<string, boolean>): ViewPlan => ({
  mounts: new Map([
    ['/', 'copy'],
    ...[...points]
      .filter(([path]) => !isOfKernel(path))
      .map(([path, isCopied]) => [path, isCopied ? 'copy' : 'read-only'] as const),
  ]),
  premade: [],
});

/** @param shared the real paths that the commands use as they are, with all below them */
export const planView = (project: string, shared: readonly string[]): ViewPlan => {
  const workplaces = [process.cwd(), project, homedir(), tmpdir()].map(realPathOf);
  const points = mountPoints(workplaces);
  const { mounts, premade } =
    process.geteuid?.() === 0 ? planForRoot(points) : planForUser(project, workplaces, points);
  const isPrivate = (path: string): boolean => !shared.some((folder) => isWithin(folder, path));
  const real = [...KERNEL_FOLDERS, ...shared].map((path) => [path, 'real'] as const);
  const all = new Map([...[...mounts].filter(([path]) => isPrivate(path)), ...real]);
  return {
    mounts: new Map([...all].sort(([one], [other]) => one.length - other.length)),
    premade: premade.filter(isPrivate),
  };
};
