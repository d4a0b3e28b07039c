/**
 * Loads the results of earlier runs, for `diff` and `--earlier`. The path may be a JSON report, the
 * folder of one run, or a folder of such folders.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { readJson } from '../../model/user-file.ts';
import type { RunResult } from '../../model/verdict.ts';
import { asDocument } from './read-document.ts';
import { storedRun } from './stored-run.ts';

const isRun = (folder: string): boolean => existsSync(join(folder, 'history.jsonl'));

const runFoldersIn = (folder: string): string[] => {
  const runs = isRun(folder)
    ? [folder]
    : readdirSync(folder)
        .map((name) => join(folder, name))
        .filter(isRun);
  // For the folder of a CI job, the runs are one level below.
  return runs.length === 0 && existsSync(join(folder, '.redlock-chaos'))
    ? runFoldersIn(join(folder, '.redlock-chaos'))
    : runs.sort();
};

export interface StoredRuns {
  readonly runs: readonly RunResult[];
  /** The error that ended the command early, if some of its runs are missing. */
  readonly failure?: string;
}

/** @throws UsageError where there are none, or they cannot be read. */
export const runsAt = async (path: string): Promise<StoredRuns> => {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    return asDocument(readJson(path), path);
  }
  const folders = runFoldersIn(resolve(path));
  if (folders.length === 0) {
    throw new UsageError(`${path}: no runs are there`, {
      hint: 'Name a file that --report json=runs.json has written, or a folder of runs.',
    });
  }
  const runs = await Promise.all(folders.map(storedRun));
  // An inconclusive run may have been retried. The last result lists all tries, so drop the folders
  // of the earlier ones.
  const supersededFolders = new Set(
    runs.flatMap(({ folder, tries = [] }) =>
      tries.map((attempt) => basename(attempt.folder)).filter((name) => name !== basename(folder)),
    ),
  );
  return { runs: runs.filter(({ folder }) => !supersededFolders.has(basename(folder))) };
};
