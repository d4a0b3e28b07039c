/**
 * An interactive step of `redlock-chaos check`. Some logs show a scheduled job, and can only be
 * judged if we know how often it should run (`--once-per 1h`). This asks the user for that period.
 * There is no default, because a guess must not decide the verdict.
 */
import { createInterface } from 'node:readline';
import type { SuggestedOptions } from '../../logs/questions/answers.ts';
import type { Examined } from '../../logs/questions/examine-logs.ts';
import { UNSTATED_PERIOD } from '../../logs/questions/periods.ts';
import { UsageError } from '../../model/errors.ts';
import { parsePeriod } from '../../model/period.ts';
import { list } from '../../model/phrases.ts';
import { escapeText } from '../../report/text/escape.ts';
import type { Terminal } from './pick-messages.ts';

const PROMPT = ` ${UNSTATED_PERIOD}, or Enter to skip: `;

/**
 * Returns the options to judge the logs with. Undefined if the period is not what is missing, or if
 * the user gives none.
 */
export const askPeriod = async (
  { judged, result, question }: Examined,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<SuggestedOptions | undefined> => {
  // In a suggestion, `UNSTATED_PERIOD` is the placeholder for a period that only the user knows.
  const suggestion = question.suggestions.find(({ answer }) => answer.oncePer === UNSTATED_PERIOD);
  const foundLockHolders = judged.finder.holds !== 0;
  if (!suggestion || !foundLockHolders || result.verdict !== 'inconclusive') return undefined;
  // `proposed` is our guess at which messages are lock events. While that is open, more than the
  // period is missing.
  if (question.proposed) return undefined;
  output.write(
    `\n The logs can be judged if ${escapeText(list(suggestion.conditions))}.\n${PROMPT}`,
  );
  using reader = createInterface({ input });
  for await (const line of reader) {
    const oncePer = line.trim();
    if (oncePer === '') break;
    try {
      parsePeriod(oncePer);
      return { ...suggestion.answer, oncePer };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      output.write(` Type a part of the calendar, such as 10s, 15m, 1h, 1d or 1w.\n${PROMPT}`);
    }
  }
  return undefined;
};
