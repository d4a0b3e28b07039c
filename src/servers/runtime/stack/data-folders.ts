/**
 * Guesses which mounted folders of a compose file hold a server's data, such as `./pgdata`. A run
 * starts those empty, and gets a copy of any other folder. A wrong guess harms nothing of the
 * user's.
 */
import { relative } from 'node:path';
import { entriesOf, kindAt, unescaped } from './host-paths.ts';
import type { Mount } from './project.ts';
import { runsOwnCode } from './purposes.ts';
import { type Stack, servicesOf } from './stack.ts';

/**
 * Paths at which images keep what a server writes. People seldom mark their scripts and settings as
 * read-only, so a writable mount alone is no sign of data.
 */
const DATA_PATH =
  /^\/(var\/(lib|opt)|bitnami)\/|(data(dir|log|store)?|(?<![a-z])(logs?|storage|store))(?![a-z])/i;

/**
 * A writable folder counts as data if it is mounted at a usual path for data, or if we see no files
 * in it but hidden ones. That includes a folder that we cannot list, since it may belong to the
 * server's user.
 */
const looksLikeData = ({ source = '', target, read_only }: Mount): boolean =>
  !read_only &&
  (DATA_PATH.test(target) || !entriesOf(source)?.some((name) => !name.startsWith('.')));

const mountsOf = (stack: Stack, folder: string): { name: string; mount: Mount }[] =>
  servicesOf(stack).flatMap(([name, { volumes }]) =>
    volumes.filter(({ source }) => source === folder).map((mount) => ({ name, mount })),
  );

/**
 * The application and the setups read their code and their input from folders of any name, so their
 * mounts never count. Nor does the mount of a support service which shares a folder with the
 * application, as nginx does.
 */
const serviceWithDataIn = (stack: Stack, folder: string): string | undefined => {
  const mounts = mountsOf(stack, folder);
  const isMountedByApplication = mounts.some(
    ({ name }) => !stack.setups.includes(name) && runsOwnCode(stack, name),
  );
  const mayKeepData = (name: string): boolean =>
    stack.servers.some((server) => server.name === name) ||
    (stack.support.includes(name) && !isMountedByApplication);
  return mounts.find(({ name, mount }) => mayKeepData(name) && looksLikeData(mount))?.name;
};

/** A folder that this user may not list is taken to have files. */
const isEmptyFolder = (folder: string): boolean =>
  kindAt(folder) === 'missing' || entriesOf(folder)?.length === 0;

/**
 * Whether the run has a new volume in place of this folder, and no copy of it. That is so for an
 * empty folder to which a service may write, and for a folder with a service's data.
 */
export const startsEmpty = (stack: Stack, folder: string): boolean =>
  isEmptyFolder(folder)
    ? mountsOf(stack, folder).some(({ mount }) => !mount.read_only)
    : serviceWithDataIn(stack, folder) !== undefined;

/** A sentence for each folder whose files the run does not get. */
export const emptiedFoldersInWords = (stack: Stack): string[] => {
  const folders = servicesOf(stack).flatMap(([, { volumes }]) =>
    volumes.flatMap(({ type, source = '' }) => (type === 'bind' ? source : [])),
  );
  return [...new Set(folders)]
    .filter((folder) => kindAt(folder) === 'folder' && !isEmptyFolder(folder))
    .flatMap((folder) => {
      const dataOwner = serviceWithDataIn(stack, folder);
      if (dataOwner === undefined) return [];
      const path = relative(stack.project.folder, unescaped(folder));
      const shown = path.startsWith('..') ? unescaped(folder) : `./${path}`;
      return `${shown} looks like the data of ${dataOwner}, so the test uses an empty folder in its place. If ${dataOwner} needs its files, mount it with :ro.`;
    });
};
