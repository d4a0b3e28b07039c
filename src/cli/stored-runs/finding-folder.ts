/**
 * Finds the run folder of a finding by its id. It searches the results of all runs, because a later
 * command may have replaced the record in `last.json`.
 */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { FINDING_ID } from '../../model/occurrence.ts';
import { RUNS } from '../../model/runs-folder.ts';

/** The id that the user means by this word. Undefined if it is none, or names a folder. */
export const findingIdIn = (word: string): string | undefined =>
  FINDING_ID.test(word.toLowerCase()) && !existsSync(word) ? word.toLowerCase() : undefined;

/**
 * The latest run that has this finding.
 * @throws UsageError if there is none
 */
export const folderOfFinding = (id: string): string => {
  const resultIn = (folder: string): string => join(folder, 'result.json');
  const idField = new RegExp(`"id":\\s*"${id}"`);
  const found = (existsSync(RUNS) ? readdirSync(RUNS) : [])
    .map((name) => join(RUNS, name))
    .filter((folder) => existsSync(resultIn(folder)))
    .map((folder) => ({ folder, at: statSync(resultIn(folder)).mtimeMs }))
    .sort((one, other) => other.at - one.at)
    .find(({ folder }) => idField.test(readFileSync(resultIn(folder), 'utf8')));
  if (found) return found.folder;
  throw new UsageError(`${id}: no run in ${RUNS} has a finding with this id`, {
    hint: 'Go to the folder in which you ran the test, or run it again.',
  });
};
