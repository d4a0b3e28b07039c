/**
 * `redlock-chaos check` on the logs of other programs. `examineLogs` looks for two workers that
 * held one lock at the same time, and this file is the dialogue and the output around it.
 *
 * If the logs cannot be judged as they are, the examination returns a `question`: the messages that
 * might mean "acquired" or "released", and the options that might help. In a terminal the user is
 * asked, and the logs are examined again with the answers.
 */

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

/**
 * This report is rendered from the logs themselves. The others need a history, so one is built from
 * the logs for them.
 */
const TERMINAL_REPORT = 'terminal';
const JSON_REPORT = 'json';

const examine = async (files: readonly LogFile[], options: CheckLogsOptions): Promise<Examined> => {
  using progress = new ReadingProgress();
  return await examineLogs(
    files.map((file) => progress.watch(file)),
    { ...options, version: packageVersion() },
  );
};

/** If the logs showed nobody holding a lock, asks which messages mean acquired and released. */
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
  const printsOnlyTerminalReport = options.reports.every(
    ({ name, file }) => name === TERMINAL_REPORT || file !== undefined,
  );
  const isInteractive = printsOnlyTerminalReport && canAsk();
  const dialogueSteps = isInteractive ? [askMessages, askPeriod] : [];
  for (const ask of dialogueSteps) {
    const answer = await ask(examined);
    if (!answer) continue;
    picked = { ...picked, ...answer };
    examined = await examine(files, withAnswer(options, picked));
  }
  if (Object.keys(picked).length > 0) {
    process.stderr.write(`\nNext time: ${escapeText(commandWith(options.words, picked))}\n`);
  }
  return await writeLogReports(examined, options, picked);
};

/**
 * Writes each requested report, and resolves to the exit code. `picked` holds the user's
 * interactive answers.
 */
const writeLogReports = async (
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
  // Other reports show the suggested commands among the doubts. They lack the terminal report's
  // numbered list of messages, so a condition such as "If message 3 ..." is cut off.
  const doubts =
    result.verdict === 'inconclusive'
      ? [
          ...result.doubts,
          ...commands.map((command) => command.replace(/^If message .*?: npx/, 'To try: npx')),
        ]
      : [];
  const fullResult = doubts.length > 0 ? { ...result, doubts } : result;
  // An excerpt of the logs as a history, with a copy of the result that refers to its lines.
  const asHistory = drawnLog(judged, fullResult);
  async function* history(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(asHistory.history);
  }
  const codes: number[] = [];
  for (const requested of reports) {
    const terminalReport: RequestedReport = {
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
    // JSON keeps the references to the lines of the user's own logs.
    const runs = [requested.name === JSON_REPORT ? fullResult : asHistory.result];
    const failureCodes = await writeReports(
      [requested.name === TERMINAL_REPORT ? terminalReport : requested],
      { runs, skipped: [] },
      { ...(verbose && { verbose }), historyOf: history },
    );
    codes.push(...failureCodes);
  }
  return combineExitCodes([result.exitCode, ...codes]);
};
