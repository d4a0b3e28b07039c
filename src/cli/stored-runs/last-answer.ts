/**
 * Writes and reads `.redlock-chaos/last-test.json`, which has the results behind the last whole
 * answer. Its problems so keep their numbers after a replay, and after its folders are removed.
 */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf, UsageError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import { type Answer, answerOf } from '../../report/answer/answer.ts';
import type { DecidedProblem } from '../../report/answer/problem.ts';
import { renderJson } from '../../report/formats/json.ts';
import type { CommandRuns } from '../../report/report.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { checkLastIsFinished } from './last-command.ts';
import { lastResults } from './last-results.ts';
import { LAST_ANSWER_FILE, readLastAnswer } from './read-document.ts';

/** A recheck and a replay leave the file as it is. */
export const writeLastAnswer = (results: CommandRuns, say: (line: string) => void): void => {
  const isEmpty = results.runs.length === 0 && !results.test?.isOutOfTime;
  if (results.test?.recheck || results.isReplay || isEmpty) return;
  try {
    // `merge` may be the first command in this folder.
    makeOutputFolder(RUNS);
    const text = renderJson({ ...commandMask.data(results), version: packageVersion() });
    writeIn(RUNS, LAST_ANSWER_FILE, text);
  } catch (error) {
    say(messageOf(error));
  }
};

/** Call it when a command starts, so that no number means a problem of the command before. */
export const forgetLastAnswer = (): void => {
  try {
    rmSync(join(RUNS, LAST_ANSWER_FILE), { force: true });
  } catch {
    // The first run cannot write its folder either, and its error says why.
  }
};

/** @throws UsageError if no command has finished in this folder */
export const lastAnswer = async (say: (line: string) => void): Promise<Answer> => {
  const stored = await readLastAnswer();
  if (stored) return answerOf(stored);
  checkLastIsFinished();
  return answerOf(await lastResults(say));
};

/** Whether the user means the number of a problem by this word, and not a folder. */
export const isProblemNumber = (word: string): boolean =>
  /^\d{1,4}$/.test(word) && !existsSync(word);

/**
 * @param word a number or an id. Several locks may have a problem with the same id.
 * @throws UsageError if there is no such problem
 */
export const problemsNamed = (
  word: string,
  problems: readonly DecidedProblem[],
  command: string,
): DecidedProblem[] => {
  const named = problems.filter(({ number, id }) => [`${number}`, `#${number}`, id].includes(word));
  if (named.length > 0) return named;
  const count = problems.length > 0 ? plural(problems.length, 'problem') : 'no problem';
  throw new UsageError(
    `${command} ${word}: the last answer has ${count}${/^#?\d+$/.test(word) ? '' : ', and none with this id'}`,
    {
      hint: '`report` without a number shows that answer.',
    },
  );
};
