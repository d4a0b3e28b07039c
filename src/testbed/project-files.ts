/**
 * Gives access to an application's files, by the paths that the application itself would use.
 * For a container these differ from the paths on this machine: after `COPY src /app`, the file
 * `manage.py` in its working folder is `src/manage.py` here. A file that cannot be read counts as
 * missing, since the callers only look for clues.
 */

import { readdirSync, readFileSync, type Stats, statSync } from 'node:fs';
import { basename, join, posix, resolve } from 'node:path';
import { isRecord } from '../model/is-record.ts';
import { orEmpty, orUndefined } from '../model/or-undefined.ts';
import { decodeText } from '../model/text-encoding.ts';
import { readDockerfile } from '../servers/runtime/stack/dockerfile.ts';
import { unescaped } from '../servers/runtime/stack/host-paths.ts';
import { buildOf, type Project, type Service } from '../servers/runtime/stack/project.ts';

/** Bytes. A larger file is no script and no list of dependencies. */
const LARGEST_FILE = 2 ** 20;
/** Folders that hold other people's code, tests, or what a build has made. */
const FOREIGN_FOLDER = /^(\..*|node_modules|vendor|venv|env|dist|build|target|tmp|tests?|docs?)$/;

export interface ProjectFiles {
  has(path: string): boolean;
  /**
   * The path of this file on this machine. For a container, it is empty if the file is not found.
   */
  locate(path: string): string;
  /** Where this process can open the file, which may be in the copy of the project. */
  readablePathOf(path: string): string;
  /** Empty if there is no such file. */
  read(path: string): string;
  /** The paths of the project's own files, down to this many folders deep, the nearest first. */
  list(depth: number): string[];
  /** The same files, with relative paths starting at this folder. */
  within(folder: string): ProjectFiles;
  /** The folders of the project that enclose this one, such as `..`, the nearest first. */
  readonly outerFolders: readonly string[];
}

const statsOf = (path: string): Stats | undefined => orUndefined(() => statSync(path));

const textAt = (path: string): string => {
  const stats = statsOf(path);
  if (!stats?.isFile() || stats.size > LARGEST_FILE) return '';
  return orUndefined(() => decodeText(readFileSync(path)).replace(/\r\n?/g, '\n')) ?? '';
};

const filesBelow = (folder: string, depth: number): string[] => {
  const entries = orEmpty(() => readdirSync(folder, { withFileTypes: true }));
  const folders = entries.filter(
    (entry) => depth > 0 && entry.isDirectory() && !FOREIGN_FOLDER.test(entry.name),
  );
  return [
    ...entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name),
    ...folders.flatMap(({ name }) =>
      filesBelow(join(folder, name), depth - 1).map((path) => `${name}/${path}`),
    ),
  ];
};

const depthOf = (path: string): number => path.split('/').length;

const pathFrom = (folder: string, path: string): string =>
  posix.isAbsolute(path) ? path : posix.join(folder, path);

type PathMap = (path: string) => string;

/**
 * `locate` turns a path of the application into one on this machine, and `inCopy` turns that into
 * one in the copy of the project. Relative paths start at the folder `here`.
 */
const filesAt = (locate: PathMap, inCopy: PathMap = (path) => path, here = '.'): ProjectFiles => {
  const readablePathOf: PathMap = (path) => inCopy(locate(pathFrom(here, path)));
  return {
    has: (path) => statsOf(readablePathOf(path)) !== undefined,
    locate: (path) => locate(pathFrom(here, path)),
    readablePathOf,
    read: (path) => textAt(readablePathOf(path)),
    list: (depth) =>
      filesBelow(readablePathOf('.'), depth).sort((one, other) => depthOf(one) - depthOf(other)),
    within: (folder) => filesAt(locate, inCopy, posix.join(here, folder)),
    outerFolders: here === '.' ? [] : here.split('/').map((_, up) => `${'../'.repeat(up)}..`),
  };
};

/** The path of the first of these files, in this folder or else in the nearest that encloses it. */
export const nearestOf = (files: ProjectFiles, names: readonly string[]): string | undefined =>
  ['.', ...files.outerFolders]
    .flatMap((folder) => names.map((name) => posix.join(folder, name)))
    .find(files.has);

export const filesInFolder = (folder: string, inCopy?: PathMap): ProjectFiles =>
  filesAt((path) => resolve(folder, path), inCopy);

/** The files of a service's container, as far as its Dockerfile and its mounts tell. */
export const filesInContainer = (project: Project, name: string): ProjectFiles => {
  const service = project.services[name] as Service;
  const build = buildOf(project, name);
  const image = build && readDockerfile(build, project.folder);
  const context = resolve(project.folder, unescaped(build?.context ?? '.'));
  const workdir = service.working_dir ?? image?.workdir ?? '/';
  const copies = (image?.copies ?? []).map(({ source, target }) => {
    const path = join(context, source);
    const isIntoFolder = target.endsWith('/') && statsOf(path)?.isFile();
    return { source: path, target: isIntoFolder ? posix.join(target, basename(path)) : target };
  });
  const mounts = service.volumes
    .filter(({ type }) => type === 'bind')
    .map(({ source = '', target }) => ({ source: unescaped(source), target }));
  // A mount hides what the image has, and a later COPY hides an earlier one. As a last resort, the
  // build context stands for the working folder. That is right for most images that copy their
  // files from an earlier stage.
  const origins = [...mounts, ...copies.toReversed(), { source: context, target: workdir }];
  return filesAt((path) => {
    const wanted = posix.resolve(workdir, path);
    const places = origins.flatMap(({ source, target }) => {
      const inner = posix.relative(target, wanted);
      return inner.startsWith('..') ? [] : [join(source, inner)];
    });
    return places.find((place) => statsOf(place)) ?? '';
  });
};

/** The scripts or the dependencies in `package.json`, by their names. */
export const packageSectionIn = (
  files: ProjectFiles,
  key: 'scripts' | 'dependencies',
): ReadonlyMap<string, string> => {
  const section: unknown = orUndefined(() => JSON.parse(files.read('package.json'))[key]);
  const entries = Object.entries(isRecord(section) ? section : {});
  return new Map(entries.map(([name, value]) => [name, String(value)]));
};
