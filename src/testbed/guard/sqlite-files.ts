/** Decides which SQLite files the guard protects, and whether a project needs that at all. */

import { readdirSync, statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { orEmpty } from '../../model/or-undefined.ts';
import { filesInFolder } from '../project-files.ts';
import { realPathOf } from './address.ts';
import { hasSqliteHeader, SETTINGS_FILE } from './project-databases.ts';

/** Tools keep caches of their own in such folders, and many of those are SQLite files. */
const TOOL_FOLDER = /^(\.[^.].*|node_modules|vendor|venv|tmp|cache)$/;
/** A lock file names SQLite even if a library only offers it. */
const LOCK_FILE = /-lock\./;
/** A larger project is not searched to its end, and counts as one that may use SQLite. */
const MOST_ENTRIES = 20_000;

/**
 * Whether a SQLite file may hold the user's data: it is older than this process, and lies in no
 * tool's folder. The folders above the working folder do not count, since a whole project may lie
 * in `/tmp`.
 */
export const isUsersFile = (path: string): boolean => {
  const folders = relative(realPathOf('.'), path).split(sep).slice(0, -1);
  const { birthtimeMs = Number.POSITIVE_INFINITY } =
    statSync(path, { throwIfNoEntry: false }) ?? {};
  return birthtimeMs < performance.timeOrigin && !folders.some((name) => TOOL_FOLDER.test(name));
};

export const namesSqlite = (text: string): boolean => /sqlite/i.test(text);

/**
 * Whether the project has a SQLite file, or names SQLite, since its file may also lie elsewhere. To
 * protect such a file, the guard must stop ordinary calls such as `rename`, which a signal can then
 * interrupt. Other projects are spared that.
 */
export const mayUseSqlite = (project: string): boolean => {
  const files = filesInFolder(project);
  const folders = ['.'];
  let entries = 0;
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    for (const entry of orEmpty(() => readdirSync(files.locate(folder), { withFileTypes: true }))) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !TOOL_FOLDER.test(entry.name)) folders.push(path);
      entries += 1;
      const isSign = SETTINGS_FILE.test(entry.name)
        ? !LOCK_FILE.test(entry.name) && namesSqlite(files.read(path))
        : hasSqliteHeader(files.locate(path));
      if (isSign || entries > MOST_ENTRIES) return true;
    }
  }
  return false;
};
