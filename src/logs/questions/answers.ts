/**
 * Defines a suggestion, and judges the logs again with its answer, to see whether that helps before
 * it is suggested.
 */
import { UsageError } from '../../model/errors.ts';
import { parsePeriod } from '../../model/period.ts';
import type { LogFile } from '../files/log-files.ts';
import { type JudgedLogs, type JudgeLogsOptions, judgeLogs } from '../overlaps/judge-logs.ts';
import type { AskedOptions } from '../reading/asked-options.ts';

/**
 * Options as the user would type them. Each replaces the option of the same name in the command
 * that was run.
 */
export interface SuggestedOptions extends AskedOptions {
  readonly source?: string;
  readonly oncePer?: string;
  /** Zero is the only value that is ever suggested. */
  readonly clockError?: '0ms';
}

export interface Suggestion {
  /** What must be true for the answer to be right, each worded to follow "If". */
  readonly conditions: readonly string[];
  readonly answer: SuggestedOptions;
}

export const withAnswer = <Options extends JudgeLogsOptions>(
  options: Options,
  { oncePer, clockError, ...unparsed }: SuggestedOptions,
): Options => ({
  ...options,
  ...unparsed,
  ...(oncePer !== undefined && { oncePer: parsePeriod(oncePer) }),
  ...(clockError !== undefined && { clockError: 0 }),
});

/** Whether the answer changes the command that was run. */
export const isNew = (answer: SuggestedOptions, options: JudgeLogsOptions): boolean =>
  Object.entries(answer).some(
    ([name, value]) => String(value) !== String(options[name as keyof SuggestedOptions]),
  );

/** Resolves to undefined if the options then do not fit these logs. */
export const judgeWithAnswer = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  answer: SuggestedOptions,
): Promise<JudgedLogs | undefined> => {
  try {
    return await judgeLogs(files, withAnswer(options, answer));
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
};

export const ONE_LOCK: Suggestion = {
  conditions: ['all lines are about one lock or job'],
  answer: { key: '' },
};
