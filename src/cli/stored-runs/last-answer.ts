/**
 * Writes and reads `.redlock-chaos/last-test.json`, which has the results behind the last whole
 * answer. Its problems so keep their numbers after a replay, and after its folders are removed.
 * An answer that prints an `accept` command also stays as `answer-ID.json`, for that command.
 */

import { randomBytes } from 'node:crypto';
import { existsSync, globSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf, UsageError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import { type Answer, answerOf } from '../../report/answer/answer.ts';
import type { DecidedProblem } from '../../report/answer/problem.ts';
import { acceptOffer } from '../../report/answer/problem-in-words.ts';
import { renderJson } from '../../report/formats/json.ts';
import type { CommandRuns } from '../../report/report.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { checkLastIsFinished } from './last-command.ts';
import { lastResults } from './last-results.ts';
import { sizeOfRunsInWords } from './old-runs.ts';
import { answerFileOf, LAST_ANSWER_FILE, readAnswer } from './read-document.ts';

/**
 * Exists if another answer has offered `accept` while the command of the last answer was running.
 * The user may then be looking at either.
 */
const OVERLAPPING_FILE = 'overlapping';

export const newAnswerId = (): string => randomBytes(3).toString('hex');

const hasOverlapped = (): boolean =>
  globSync(answerFileOf('*'), { cwd: RUNS }).some(
    (name) => statSync(join(RUNS, name)).mtimeMs > performance.timeOrigin,
  );

/** A recheck and a replay leave the file as it is. */
export const writeLastAnswer = (results: CommandRuns, say: (line: string) => void): void => {
  const isEmpty = results.runs.length === 0 && !results.test?.isOutOfTime;
  if (results.test?.recheck || results.isReplay || isEmpty) return;
  try {
    // `merge` may be the first command in this folder.
    makeOutputFolder(RUNS);
    const text = renderJson({ ...commandMask.data(results), version: packageVersion() });
    if (hasOverlapped()) writeIn(RUNS, OVERLAPPING_FILE, '');
    else rmSync(join(RUNS, OVERLAPPING_FILE), { force: true });
    if (results.answerId && acceptOffer(answerOf(results)).length > 0) {
      writeIn(RUNS, answerFileOf(results.answerId), text);
    }
    writeIn(RUNS, LAST_ANSWER_FILE, text);
    const size = sizeOfRunsInWords();
    if (size) say(size);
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
  const stored = await readAnswer(LAST_ANSWER_FILE);
  if (stored) return answerOf(stored);
  checkLastIsFinished();
  return answerOf(await lastResults(say));
};

/**
 * @param id the value of `--answer`. Without it, the last answer is meant.
 * @throws UsageError if there is no such answer, or if the user may mean another
 */
export const answerToAccept = async (
  id: string | undefined,
  say: (line: string) => void,
): Promise<Answer> => {
  if (id !== undefined) {
    const stored = /^\w+$/.test(id) ? await readAnswer(answerFileOf(id)) : undefined;
    if (stored) return answerOf(stored);
    throw new UsageError(`--answer ${id}: ${RUNS} has no answer with this id`, {
      hint: `Go to the folder in which you ran the test, or copy ${RUNS} from your CI job.`,
    });
  }
  const answer = await lastAnswer(say);
  if (!existsSync(join(RUNS, OVERLAPPING_FILE))) return answer;
  throw new UsageError('accept: several commands have run in this folder at the same time', {
    hint: 'Use the `accept` command that your answer has printed, with its --answer.',
  });
};

const NUMBERS = /^#?\d{1,4}(?:,#?\d{1,4})*,?$/;

/** Whether the user means the numbers of problems by this word, and not a folder. */
export const isProblemNumber = (word: string): boolean => NUMBERS.test(word) && !existsSync(word);

/**
 * @param words numbers or ids, which may also be separated by commas. Several locks may have a
 *   problem with the same id.
 * @throws UsageError if there is no such problem
 */
export const problemsNamed = (
  words: readonly string[],
  problems: readonly DecidedProblem[],
  command: string,
): DecidedProblem[] => {
  const namedBy = (word: string): DecidedProblem[] => {
    const named = problems.filter(({ number, id }) =>
      [`${number}`, `#${number}`, id].includes(word),
    );
    if (named.length > 0) return named;
    const parts = word.split(/[, ]+/).filter((part) => part !== '');
    if (parts.length > 0 && parts[0] !== word) return parts.flatMap(namedBy);
    const count = problems.length > 0 ? plural(problems.length, 'problem') : 'no problem';
    throw new UsageError(
      `${command} ${word}: the last answer has ${count}${/^#?\d+$/.test(word) ? '' : ', and none with this id'}`,
      { hint: '`report` without a number shows that answer.' },
    );
  };
  return [...new Set(words.flatMap(namedBy))];
};
