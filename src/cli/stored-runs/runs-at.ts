/** The runs of a JSON report, of a run's folder, or of a folder of them. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';
import { asDocument, readJson } from './read-document.ts';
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
  /** Why others are missing. */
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
  // A run that was repeated counts once: by the result that has its tries.
  const repeated = new Set(
    runs.flatMap(({ folder, tries = [] }) =>
      tries.map((one) => basename(one.folder)).filter((name) => name !== basename(folder)),
    ),
  );
  return { runs: runs.filter(({ folder }) => !repeated.has(basename(folder))) };
};
