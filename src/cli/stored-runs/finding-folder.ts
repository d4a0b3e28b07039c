/**
 * Finds the run folder of a finding by its id. It searches the results of all runs, because a later
 * command may have replaced the record in `last.json`.
 */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { FINDING_ID } from '../../model/occurrence.ts';
import { RUNS } from '../../model/runs-folder.ts';

const RESULT = 'result.json';

/** The id that the user means by this word. Undefined if it is none, or names a folder. */
export const findingIdIn = (word: string): string | undefined =>
  FINDING_ID.test(word.toLowerCase()) && !existsSync(word) ? word.toLowerCase() : undefined;

/** The run folders that have this file, the latest first. */
export const foldersWith = (file: string): string[] =>
  (existsSync(RUNS) ? readdirSync(RUNS) : [])
    .map((name) => join(RUNS, name))
    .filter((folder) => existsSync(join(folder, file)))
    .map((folder) => ({ folder, at: statSync(join(folder, file)).mtimeMs }))
    .sort((one, other) => other.at - one.at)
    .map(({ folder }) => folder);

/**
 * The latest run that has this finding, or else one with this alias.
 * @throws UsageError if there is none
 */
export const folderOfFinding = (id: string): string => {
  const folders = foldersWith(RESULT);
  const folderWithField = (name: string): string | undefined => {
    const field = new RegExp(`"${name}":\\s*"${id}"`);
    return folders.find((folder) => field.test(readFileSync(join(folder, RESULT), 'utf8')));
  };
  const found = folderWithField('id') ?? folderWithField('alias');
  if (found) return found;
  throw new UsageError(`${id}: no run in ${RUNS} has a finding with this id`, {
    hint: 'Go to the folder in which you ran the test, or run it again.',
  });
};
