/** `redlock-chaos check` on logs of other programs. */

import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { type LogFile, STANDARD_INPUT } from '../../logs/files/log-files.ts';
import { type SuggestedOptions, withAnswer } from '../../logs/questions/answers.ts';
import {
  type Examined,
  type ExamineOptions,
  examineLogs,
} from '../../logs/questions/examine-logs.ts';
import { drawnLog } from '../../logs/verdict/drawn-log.ts';
import { overviewOf } from '../../logs/verdict/log-overview.ts';
import { renderLogReport } from '../../report/terminal/log-report.ts';
import { escapeText } from '../../report/text/escape.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { type RequestedReport, writeReports } from '../output/asked-reports.ts';
import { askPeriod } from './ask-period.ts';
import { commandWith } from './command-with.ts';
import { canAsk, pickMessages } from './pick-messages.ts';
import { ReadingProgress } from './reading-progress.ts';

export interface CheckLogsOptions extends Omit<ExamineOptions, 'version'> {
  readonly reports: readonly RequestedReport[];
  readonly verbose?: true | undefined;
  /** The words of the command line, from `check` on. */
  readonly words: readonly string[];
}

/** The name of the report that is made from the logs themselves, and not from a history. */
const OWN_REPORT = 'terminal';
const DATA = 'json';

const examine = async (files: readonly LogFile[], options: CheckLogsOptions): Promise<Examined> => {
  using progress = new ReadingProgress();
  return await examineLogs(
    files.map((file) => progress.watch(file)),
    { ...options, version: packageVersion() },
  );
};

const askMessages = async ({
  judged,
  question,
}: Examined): Promise<SuggestedOptions | undefined> =>
  judged.finder.holds === 0 && question.messages.length > 0
    ? await pickMessages(question)
    : undefined;

/** Prints the reports. Resolves to the exit code. */
export const checkLogs = async (
  files: readonly LogFile[],
  options: CheckLogsOptions,
): Promise<number> => {
  let examined = await examine(files, options);
  let picked: SuggestedOptions = {};
  const isAlone = options.reports.every(
    ({ name, file }) => name === OWN_REPORT || file !== undefined,
  );
  for (const ask of isAlone && canAsk() ? [askMessages, askPeriod] : []) {
    const answer = await ask(examined);
    if (!answer) continue;
    picked = { ...picked, ...answer };
    examined = await examine(files, withAnswer(options, picked));
  }
  if (Object.keys(picked).length > 0) {
    process.stderr.write(`\nNext time: ${escapeText(commandWith(options.words, picked))}\n`);
  }
  return await report(examined, options, picked);
};

/** `picked`: what the user has chosen since the command began. */
const report = async (
  { judged, result, question }: Examined,
  options: CheckLogsOptions,
  picked: SuggestedOptions,
): Promise<number> => {
  const { reports, verbose, words } = options;
  const commandOf = (answer: SuggestedOptions): string =>
    commandWith(words, { ...picked, ...answer });
  const commands = question.suggestions.map(
    ({ conditions, answer }) => `If ${conditions.join(', and ')}: ${commandOf(answer)}`,
  );
  // Other reports have no list of messages, to which the conditions of a suggestion may refer.
  const doubts =
    result.verdict === 'inconclusive'
      ? [
          ...result.doubts,
          ...commands.map((one) => one.replace(/^If message .*?: npx/, 'To try: npx')),
        ]
      : [];
  const full = doubts.length > 0 ? { ...result, doubts } : result;
  const drawn = drawnLog(judged, full);
  async function* history(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(drawn.history);
  }
  const codes: number[] = [];
  for (const requested of reports) {
    const own: RequestedReport = {
      ...requested,
      render: ({ display }) =>
        renderLogReport(
          {
            result,
            overview: overviewOf(judged),
            question,
            commandOf,
            isPiped: words.includes(STANDARD_INPUT),
          },
          { ...display, ...(verbose && { verbose }) },
        ),
    };
    const runs = [requested.name === DATA ? full : drawn.result];
    const written = await writeReports(
      [requested.name === OWN_REPORT ? own : requested],
      { runs, skipped: [] },
      { ...(verbose && { verbose }), historyOf: history },
    );
    codes.push(...written);
  }
  return combineExitCodes([result.exitCode, ...codes]);
};
