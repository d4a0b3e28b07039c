/** Finds what belongs to a project, but may lie outside its root. */

import { execFileSync } from 'node:child_process';
import { type Dirent, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { orEmpty } from '../../servers/runtime/connections.ts';
import { textsOf } from '../env-files.ts';
import { realPathOf } from './address.ts';

/** These are large, and their links lead to installed packages and programs. */
const TOOL_FOLDER = /^(?:\.git|node_modules|vendor|\.?venv|__pycache__)$/;
/** The search takes the nearest folders first, and leaves the rest of a larger project to Git. */
const MOST_ENTRIES = 20_000;

/** Git lists a symbolic link with the mode 120000. */
const committedLinksIn = (root: string): readonly string[] =>
  orEmpty(() =>
    execFileSync('git', ['ls-files', '--stage', '-z'], {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: Number.POSITIVE_INFINITY,
      stdio: ['ignore', 'pipe', 'ignore'],
    })
      .split('\0')
      .filter((line) => line.startsWith('120000 '))
      .map((line) => join(root, line.slice(line.indexOf('\t') + 1))),
  );

const pathsIn = (file: string): string[] =>
  textsOf(file).map((text) => resolve(dirname(file), text.replace(/^gitdir: /, '').trim()));

/** In a worktree or a submodule, `.git` is a file that names a folder: gitrepository-layout(5). */
const gitFoldersOf = (folder: string): string[] =>
  pathsIn(join(folder, '.git')).flatMap((own) => [own, ...pathsIn(join(own, 'commondir'))]);

/**
 * The real paths of the project's Git folders, and of the targets of its symbolic links.
 * @param isOfProject whether the links within such a target count too
 */
export const linkedPathsOf = (root: string, isOfProject: (path: string) => boolean): string[] => {
  const paths = [...committedLinksIn(root), ...gitFoldersOf(root)];
  const folders = new Set([process.cwd(), root]);
  let count = 0;
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    const entries = orEmpty(() => readdirSync(folder, { withFileTypes: true }));
    const pathOf = ({ name }: Dirent): string => join(folder, name);
    const leadsOn = (entry: Dirent): boolean =>
      !TOOL_FOLDER.test(entry.name) &&
      (entry.isSymbolicLink() ? isOfProject(realPathOf(pathOf(entry))) : entry.isDirectory());
    paths.push(...entries.filter((entry) => entry.isSymbolicLink()).map(pathOf));
    if (entries.some(({ name }) => name === '.git')) paths.push(...gitFoldersOf(folder));
    for (const entry of entries.filter(leadsOn)) folders.add(realPathOf(pathOf(entry)));
    count += entries.length;
    if (count > MOST_ENTRIES) break;
  }
  return paths.map(realPathOf);
};
