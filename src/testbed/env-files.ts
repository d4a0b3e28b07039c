/** Finds and reads the env files of a project, such as `.env`, which its application may load. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { variablesInEnvText } from '../model/env-text.ts';
import { orEmpty } from '../model/or-undefined.ts';
import { decodeText } from '../model/text-encoding.ts';
import { EXAMPLE_WORD } from '../servers/runtime/stack/env-files.ts';

/** Such as `.env`, `.env.local`, `.envrc` and `web.env`. */
const ENV_FILE = /^\.env|\.env$/;
/** This reaches `apps/api/.env` from the root of a monorepo. */
const SEARCH_DEPTH = 2;
const FOREIGN_FOLDER = /^(?:\.|node_modules$|vendor$)/;
/** A larger file holds data, and no settings. */
const MOST_BYTES = 256 * 1_024;

/** `.env` may also be the folder of a Python environment, or a pipe of a password manager. */
export const textsOf = (file: string): readonly string[] =>
  orEmpty(() => {
    const stats = statSync(file);
    return stats.isFile() && stats.size <= MOST_BYTES ? [decodeText(readFileSync(file))] : [];
  });

export const variablesInFile = (file: string): Readonly<Record<string, string>> =>
  variablesInEnvText(textsOf(file).join(''));

export const envFilesIn = (folder: string, depth = 0): string[] => {
  const entries = orEmpty(() => readdirSync(folder, { withFileTypes: true }));
  const files = entries.filter(({ name }) => ENV_FILE.test(name) && !EXAMPLE_WORD.test(name));
  const subfolders = entries.filter(
    (entry) => depth > 0 && entry.isDirectory() && !FOREIGN_FOLDER.test(entry.name),
  );
  return [
    ...files.map(({ name }) => join(folder, name)),
    ...subfolders.flatMap(({ name }) => envFilesIn(join(folder, name), depth - 1)),
  ];
};

const isRepository = (folder: string): boolean => existsSync(join(folder, '.git'));

/** Up to the repository's root. Without a repository it goes up to `/`, as python-dotenv does. */
const foldersAbove = (folder: string): string[] => {
  const parent = dirname(folder);
  return parent === folder || isRepository(folder) ? [] : [parent, ...foldersAbove(parent)];
};

/** The folder and those above it in its repository, the nearest first. */
export const foldersUpToRoot = (folder: string): string[] => {
  const folders = [folder, ...foldersAbove(folder)];
  return folders.some(isRepository) ? folders : [folder];
};

/** @param folder an absolute path. Its own files come first. */
export const envFilesOfProject = (folder: string): string[] => [
  ...envFilesIn(folder, SEARCH_DEPTH),
  ...foldersAbove(folder).flatMap((above) => envFilesIn(above)),
];
