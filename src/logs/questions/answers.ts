/** Options that answer a question about logs, and a trial of them. */
import { UsageError } from '../../model/errors.ts';
import { parsePeriod } from '../../model/period.ts';
import type { LogFile } from '../files/log-files.ts';
import { type JudgedLogs, type JudgeLogsOptions, judgeLogs } from '../overlaps/judge-logs.ts';
import type { AskedRoles } from '../reading/asked-roles.ts';

/** Options as they are typed. Each replaces the one of its name. */
export interface SuggestedOptions extends AskedRoles {
  readonly source?: string;
  readonly oncePer?: string;
  readonly clockError?: '0ms';
}

export interface Suggestion {
  /** What must be true: `If all lines are about one lock`. */
  readonly conditions: readonly string[];
  readonly answer: SuggestedOptions;
}

export const withAnswer = <Options extends JudgeLogsOptions>(
  options: Options,
  { oncePer, clockError, ...roles }: SuggestedOptions,
): Options => ({
  ...options,
  ...roles,
  ...(oncePer !== undefined && { oncePer: parsePeriod(oncePer) }),
  ...(clockError !== undefined && { clockError: 0 }),
});

/** Whether the answer changes the command that was run. */
export const isNew = (answer: SuggestedOptions, options: JudgeLogsOptions): boolean =>
  Object.entries(answer).some(
    ([name, value]) => String(value) !== String(options[name as keyof SuggestedOptions]),
  );

/** @returns undefined if the options do not fit these logs */
export const trial = async (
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
