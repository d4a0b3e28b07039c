/**
 * The entry point of `check` for the logs of other programs. It judges the logs, comes to a
 * verdict, and works out what to ask the user:
 * - After a pass, other readings of the logs are tried, since one of them may show a violation.
 * - If the verdict is inconclusive, commands are suggested that could settle it, such as the same
 *   one with `--key` or `--enter`.
 * - After a violation, there is nothing to ask.
 */

import type { Expectation } from '../../model/expectation.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { LogFile } from '../files/log-files.ts';
import { quoteLines } from '../files/quote-lines.ts';
import { type JudgedLogs, type JudgeLogsOptions, judgeLogs } from '../overlaps/judge-logs.ts';
import { logVerdict, quotedLines } from '../verdict/log-verdict.ts';
import { isNew, type Suggestion } from './answers.ts';
import { lacksLines, type Question, questionAboutLines } from './message-question.ts';
import { secondLook, sentTwice } from './second-look.ts';
import { settlingSuggestions, tryPeriods, withoutGuessedPasses } from './suggest-options.ts';

export type { Question };

export interface ExamineOptions extends JudgeLogsOptions {
  /** Which violations, if any, the user expects. It decides the exit code. */
  readonly expectation: Expectation;
  /** The version of redlock-chaos. */
  readonly version: string;
}

export interface Examined {
  readonly judged: JudgedLogs;
  readonly result: RunResult;
  readonly question: Question;
}

const onlySuggesting = (suggestions: readonly Suggestion[]): Question => ({
  messages: [],
  moreMessages: 0,
  suggestions,
});

/** What to ask if the verdict is inconclusive. */
const questionToSettle = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<Question> => {
  // All logs are read with the same sources.
  const sources = judged.logs[0]?.reading.wording.sources ?? [];
  // A queue such as Celery logs only the results of jobs, by their IDs. If the user has not given
  // `--key`, we can suggest judging them by the field that groups them, such as their class.
  const groupField = sources.find(({ logsResults }) => logsResults)?.group;
  if (groupField !== undefined && options.key === undefined) {
    // A job was delivered twice. Only further log lines can show whether it ran twice, so no option
    // helps.
    if (judged.redelivery) return onlySuggesting([]);
    // `sentTwice` looks for one job under several IDs. Its suggestion to keep judging by ID is
    // dropped, since that would not settle the verdict.
    const { suggestions } = await sentTwice(files, options, groupField);
    return onlySuggesting(suggestions.filter(({ answer }) => answer.key === groupField));
  }
  // Options such as `--key` or `--who` help only if something could be compared: the ends of holds,
  // or the starts that `--once-per` counts.
  const hasComparison = judged.finder.exits > 0 || judged.repeats !== undefined;
  const settling = hasComparison ? settlingSuggestions(judged, options) : [];
  // For a scheduler, `--once-per` is suggested if some job began more than once, or if
  // there is nothing else to suggest.
  const isSchedule = sources.some(({ kind }) => kind === 'schedule');
  const triedPeriods = isSchedule ? await tryPeriods(files, options) : undefined;
  const periodSuggestions =
    triedPeriods && (triedPeriods.hasSecondStart || settling.length === 0)
      ? triedPeriods.suggestions
      : [];
  if (periodSuggestions.length + settling.length > 0)
    return onlySuggesting([...periodSuggestions, ...settling]);
  // The last resort, if lock events seem to be missing, is to ask which messages they are.
  return lacksLines(judged) ? await questionAboutLines(files, options, judged) : onlySuggesting([]);
};

const examine = async (files: readonly LogFile[], options: ExamineOptions): Promise<Examined> => {
  const judged = await judgeLogs(files, options);
  const verdictOptions = {
    ...options,
    judged,
    quoteOf: await quoteLines(files, quotedLines(judged)),
  };
  const result = logVerdict(verdictOptions);
  // The verdict `holds` is a pass. If another reading leaves a question open, the verdict is made
  // again with that question, which makes it inconclusive.
  if (result.verdict === 'holds') {
    const { openQuestion, suggestions } = await secondLook(files, options, judged);
    return {
      judged,
      result: openQuestion ? logVerdict({ ...verdictOptions, openQuestion }) : result,
      question: onlySuggesting(suggestions),
    };
  }
  const question =
    result.verdict === 'inconclusive'
      ? await questionToSettle(files, options, judged)
      : onlySuggesting([]);
  return { judged, result, question };
};

/**
 * Judges the logs. Suggestions that would only repeat the command are left out.
 * @throws UsageError if an option does not fit the logs
 */
export const examineLogs = async (
  files: readonly LogFile[],
  options: ExamineOptions,
): Promise<Examined> => {
  const { question, ...examined } = await examine(files, options);
  // A command with a period that we only guessed must not pass, so the user is asked for the period
  // instead.
  const suggestions = await withoutGuessedPasses(files, options, question.suggestions);
  return {
    ...examined,
    question: {
      ...question,
      suggestions: suggestions.filter(({ answer }) => isNew(answer, options)),
    },
  };
};
