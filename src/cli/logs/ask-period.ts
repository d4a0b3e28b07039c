/**
 * Asks, in a terminal, how often a job is due. There is no default: a guess must not decide the
 * verdict.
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

/** @returns undefined if the period is not the question, or the user states none */
export const askPeriod = async (
  { judged, result, question }: Examined,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<SuggestedOptions | undefined> => {
  const open = question.suggestions.find(({ answer }) => answer.oncePer === UNSTATED_PERIOD);
  if (
    !open ||
    judged.finder.holds === 0 ||
    result.verdict !== 'inconclusive' ||
    question.proposed
  ) {
    return undefined;
  }
  output.write(`\n The logs can be judged if ${escapeText(list(open.conditions))}.\n${PROMPT}`);
  const reader = createInterface({ input });
  try {
    for await (const line of reader) {
      const oncePer = line.trim();
      if (oncePer === '') break;
      try {
        parsePeriod(oncePer);
        return { ...open.answer, oncePer };
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        output.write(` Type a part of the calendar, such as 10s, 15m, 1h, 1d or 1w.\n${PROMPT}`);
      }
    }
    return undefined;
  } finally {
    reader.close();
  }
};
