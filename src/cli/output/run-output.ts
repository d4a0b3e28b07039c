/**
 * Decides what `run` prints, and when. While runs finish, it prints the full report of each run
 * that deserves attention. At the end it prints a summary or a custom lock's answer, and writes
 * the reports that `--report` requested.
 */

import { failureOf, InfrastructureError } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';
import { teachingRuns } from '../../report/outcome/teaching-runs.ts';
import { testStatusOf } from '../../report/outcome/test-status.ts';
import type { CommandRuns } from '../../report/report.ts';
import { renderConclusion } from '../../report/terminal/conclusion.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import type { RunFlags } from '../run-flags.ts';
import {
  clearReportFiles,
  historyIn,
  type RequestedReport,
  requestedReports,
  writeJobSummary,
  writeReports,
} from './asked-reports.ts';
import { say } from './output.ts';
import { openPage, WATCHED_ROUND, withPage } from './page.ts';
import { reportOf, terminalOptions } from './terminal.ts';

export interface RunOutput {
  /** Called after each run. */
  ran(result: RunResult, context: { readonly isOnlyCell: boolean }): Promise<void>;
  /**
   * Called after the last run. Resolves to the exit codes for reports that could not be written.
   */
  finish(commandRuns: CommandRuns): Promise<readonly number[]>;
  /** Called if the command could not make all runs. */
  failed(commandRuns: CommandRuns, error: unknown): Promise<void>;
}

const print = (text: string): void => void process.stdout.write(text);

interface OutputOptions {
  /** How often each run is repeated. */
  readonly trials: number;
  readonly isCustomLock: boolean;
  /** Calls `write` without garbling the progress display of the runs that are still going. */
  readonly aside: (write: () => void) => void;
}

/** The terminal's output while runs are made. */
const liveReport = (
  { verbose, folders }: RunFlags,
  { trials, isCustomLock, aside }: OutputOptions,
): Pick<RunOutput, 'ran'> & { finish(commandRuns: CommandRuns): Promise<void> } => {
  // The folders of the runs whose full report has been printed. A folder identifies its run.
  const printedFolders = new Set<string>();
  const needsFullReport = (result: RunResult, isOnlyCell: boolean): boolean => {
    const isUnexpected = testStatusOf(result) !== 'passed';
    // The runs of `--trials` are summed up at the end, so only a surprise is shown in full.
    if (trials > 1) return isUnexpected;
    if (isOnlyCell) return true;
    // The answer at the end explains the runs of a custom lock.
    if (isCustomLock) return false;
    return isUnexpected || verbose === true;
  };
  const printReport = async (result: RunResult): Promise<void> => {
    const report = await reportOf(result, historyIn(result), {
      verbose,
    });
    printedFolders.add(result.folder);
    aside(() => print(`${report}\n`));
  };
  return {
    async ran(result, { isOnlyCell }) {
      if (needsFullReport(result, isOnlyCell)) await printReport(result);
    },
    async finish(commandRuns) {
      // The runs whose full report has not been printed yet. There are none for a custom lock or
      // with `--trials`, since the summary explains those runs.
      const unprinted = (runs: readonly RunResult[]) =>
        isCustomLock || trials > 1 ? [] : runs.filter(({ folder }) => !printedFolders.has(folder));
      // For each scenario in which all runs passed, also show the run that illustrates it best.
      for (const result of unprinted(teachingRuns(commandRuns.runs))) await printReport(result);
      print(renderConclusion(commandMask.data(commandRuns), { verbose }, terminalOptions()));
      if (unprinted(commandRuns.runs).length > 0 && folders !== 'failed') {
        print(' All reports: npx redlock-chaos report --verbose\n');
      }
    },
  };
};

/**
 * The terminal report on standard output is printed as the runs finish. All others are written at
 * the end.
 */
const isLive = ({ name, file }: RequestedReport): boolean =>
  name === 'terminal' && file === undefined;

/** @throws UsageError where a report is asked for that cannot be made, or written. */
export const outputOf = async (flags: RunFlags, options: OutputOptions): Promise<RunOutput> => {
  const reportSpecs = withPage(
    [...(flags.json ? ['json'] : []), ...(flags.report ?? [])],
    flags.open,
  );
  const reports = await requestedReports(reportSpecs);
  clearReportFiles(reports);
  const printed = reports.filter(({ file }) => file === undefined);
  const live =
    printed.length === 0 || printed.some(isLive) ? liveReport(flags, options) : undefined;
  const deferredReports = reports.filter((report) => !isLive(report));
  return {
    async ran(result, context) {
      await live?.ran(result, context);
    },
    async finish(commandRuns) {
      await live?.finish(commandRuns);
      await writeJobSummary(commandRuns);
      const failures = await writeReports(deferredReports, commandRuns, flags);
      // In a round of `--watch`, the parent process opens the page.
      if (flags.open && process.env[WATCHED_ROUND] === undefined) await openPage(reportSpecs, say);
      return failures;
    },
    async failed(commandRuns, error) {
      // Reports are still written if the machine, a server or the program failed, but after no
      // other kind of error.
      if (!(error instanceof InfrastructureError)) return;
      const report = { ...commandRuns, ...failureOf(error) };
      await writeJobSummary(report);
      await writeReports(deferredReports, report);
    },
  };
};
