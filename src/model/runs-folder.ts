import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { replaceFile } from './replace-file.ts';

/** The folder below the working directory in which commands store their runs and other files. */
export const RUNS = '.redlock-chaos';

/**
 * Makes a folder for the output of a command, with its parents. If one of them is `RUNS`, it gets a
 * `.gitignore`, since logs must not reach a repository by `git add .`. The user's own one stays.
 */
export const makeOutputFolder = (folder: string): void => {
  mkdirSync(folder, { recursive: true });
  for (let path = folder; path !== dirname(path); path = dirname(path)) {
    const file = join(path, '.gitignore');
    if (basename(path) === RUNS && !existsSync(file)) replaceFile(file, '*\n');
  }
};
