/**
 * Lists and reads the files in which `init` looks for a client. `ProjectFiles` does not fit, since
 * it leaves out the folders of tests, and files as large as many a Postman collection.
 */

import { type Dirent, readdirSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { bytesAt } from '../../../model/file-part.ts';
import { decodeText } from '../../../model/text-encoding.ts';

const FOREIGN_FOLDER =
  /^(\.(?!(postman|bruno)$).*|node_modules|bower_components|vendor|venv|site-packages|__pycache__|playwright-report|test-results)$/;
const BUILD_FOLDER = /^(dist|_?build|target|tmp|deps|coverage)$/;
export const LARGEST_FILE_BYTES = 32 * 2 ** 20;

export interface TextFile {
  readonly path: string;
  /** Undefined if the file is too large, or cannot be read. */
  readonly text: string | undefined;
}

const entriesOf = (folder: string): Dirent[] => {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    const isVirtualEnvironment = entries.some(({ name }) =>
      /^(pyvenv\.cfg|conda-meta)$/.test(name),
    );
    return isVirtualEnvironment && folder !== '.' ? [] : entries;
  } catch {
    return [];
  }
};

const walk = (root: string, skips: (name: string) => boolean): string[] => {
  const folders = [root];
  const paths: string[] = [];
  // The loop also visits the folders that it appends, so the search is breadth-first.
  for (const folder of folders) {
    for (const entry of entriesOf(folder)) {
      const path = posix.join(folder, entry.name);
      if (!entry.isDirectory()) paths.push(path);
      else if (!skips(entry.name)) folders.push(path);
    }
  }
  return paths;
};

/** The project's own files, the nearest first. Links to folders are not followed. */
export const projectPaths = (): string[] =>
  walk('.', (name) => FOREIGN_FOLDER.test(name) || BUILD_FOLDER.test(name));

/** Inside a collection, a folder such as `vendor` holds requests, which its runner sends too. */
export const collectionPaths = (folder: string): string[] =>
  walk(folder, (name) => name === 'node_modules' || name === '.git');

export const isBelow = (folder: string, path: string): boolean =>
  folder === '.' || path.startsWith(`${folder}/`);

/** @param firstBytes reads only this much, however large the file is */
export const readText = (path: string, firstBytes?: number): string | undefined => {
  try {
    const stats = statSync(path);
    const length = firstBytes ?? stats.size;
    if (!stats.isFile() || length > LARGEST_FILE_BYTES) return undefined;
    return decodeText(bytesAt(path, 0, length)).replace(/\r\n?/g, '\n');
  } catch {
    return undefined;
  }
};

export const readFile = (path: string): TextFile => ({ path, text: readText(path) });

export const unreadable = (path: string): string =>
  `${path} is broken, unreadable or larger than ${LARGEST_FILE_BYTES / 2 ** 20} MB, so check yourself where its requests go.`;

export const unreadableAmong = (files: readonly TextFile[]): string[] =>
  files.filter(({ text }) => text === undefined).map(({ path }) => unreadable(path));
