/**
 * Writes and reads `.redlock-chaos/last-test.json`, which has the results of the last test. The
 * numbers of its problems so keep their meaning after a replay, and after its folders are removed.
 */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf, UsageError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import { readJson } from '../../model/user-file.ts';
import { renderJson } from '../../report/formats/json.ts';
import type { Problem } from '../../report/problems/problem.ts';
import { problemsOf } from '../../report/problems/problems.ts';
import type { Runs } from '../../report/report.ts';
import { scorecardOf } from '../../report/scorecard/scorecard.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { asDocument } from './read-document.ts';

const FILE = 'last-test.json';

type Results = Omit<Runs, 'version'>;

/** A recheck numbers no problems, so it leaves the file as it is. */
export const writeLastTest = (results: Results, say: (line: string) => void): void => {
  if (!results.test || results.test.recheck || results.runs.length === 0) return;
  try {
    // `merge` may be the first command in this folder.
    makeOutputFolder(RUNS);
    writeIn(RUNS, FILE, renderJson({ ...commandMask.data(results), version: packageVersion() }));
  } catch (error) {
    say(messageOf(error));
  }
};

export const readLastTest = async (): Promise<Results | undefined> => {
  const file = join(RUNS, FILE);
  return existsSync(file) ? await asDocument(readJson(file), file) : undefined;
};

/** Call it when a test starts, so that no number means a problem of the test before. */
export const forgetLastTest = (): void => {
  try {
    rmSync(join(RUNS, FILE), { force: true });
  } catch {
    // The first run cannot write its folder either, and its error says why.
  }
};

/** The number that the user means by this word. Undefined if it is none, or names a folder. */
export const problemNumberIn = (word: string): number | undefined =>
  /^\d{1,4}$/.test(word) && !existsSync(word) ? Number(word) : undefined;

/**
 * @param ofLastCommand reads the runs that `report` shows. Earlier releases have stored only those.
 * @throws UsageError if the last test has no such problem
 */
export const problemOfLastTest = async (
  number: number,
  ofLastCommand: () => Promise<Results>,
): Promise<Problem> => {
  const results = (await readLastTest()) ?? (await ofLastCommand());
  if (!results.test) {
    throw new UsageError(`report ${number}: no test has numbered its problems in this folder`, {
      hint: 'Go to the folder in which you ran the test, or name the folder of a run.',
    });
  }
  const problems = problemsOf(scorecardOf(results), results.test);
  const problem = problems[number - 1];
  if (problem) return problem;
  throw new UsageError(
    `report ${number}: the last test has ${problems.length > 0 ? plural(problems.length, 'problem') : 'no problem'}${results.failure === undefined ? '' : ', and did not finish'}`,
    { hint: '`report` without a number shows its answer.' },
  );
};
