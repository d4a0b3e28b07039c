/**
 * `redlock-chaos report [folders...]`: renders finished runs again, in any format, from the folders
 * that they left in `.redlock-chaos/`. Without arguments it reports the runs of the last command.
 */

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { decide } from '../../judge/decision/decide.ts';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { UsageError } from '../../model/errors.ts';
import { withId } from '../../model/occurrence.ts';
import { offering, RUN_FOLDERS, repeated } from '../../model/options/parsers.ts';
import { DEFAULT_BASELINE } from '../../model/problem.ts';
import type { RunResult } from '../../model/verdict.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { findingProblemsOf } from '../../report/answer/finding-problems.ts';
import { occurrencesInRun } from '../../report/answer/findings.ts';
import type { CommandRuns } from '../../report/report.ts';
import { renderWholeProblem } from '../../report/terminal/conclusion.ts';
import { baselineIn, withPresentBaseline } from '../baseline/use-baseline.ts';
import type { HelpPage } from '../help/help-page.ts';
import { optionsNamed } from '../help/options-of-table.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { clearReportFiles, requestedReports, writeReports } from '../output/asked-reports.ts';
import { say } from '../output/output.ts';
import { openPage, withPage } from '../output/page.ts';
import { terminalOptions } from '../output/terminal.ts';
import { findingIdIn, folderOfFinding } from '../stored-runs/finding-folder.ts';
import { isProblemNumber, lastAnswer, problemsNamed } from '../stored-runs/last-answer.ts';
import {
  checkLastIsFinished,
  lastOccurrencesOf,
  meansLastRun,
  storedRunFolder,
} from '../stored-runs/last-command.ts';
import { lastResults } from '../stored-runs/last-results.ts';
import { LAST_ANSWER_FILE, readAnswer } from '../stored-runs/read-document.ts';
import { storedRun } from '../stored-runs/stored-run.ts';

interface ReportFlags {
  readonly report?: readonly string[];
  readonly open?: true;
  readonly verbose?: true;
}

const HELP: HelpPage = {
  summary: 'Show the last result again, in the terminal, as a page or as a file.',
  description: [
    'Show the result of an earlier test or run again, in the terminal, as a page in your browser, or in a format for CI. This reads the folders in `.redlock-chaos/`, and starts no servers.',
  ],
  examples: [
    {
      purpose: 'Open the last result as a page, with the proof of each finding:',
      lines: ['report --open'],
    },
    { purpose: 'Show the proof and the fix of the first problem:', lines: ['report 1'] },
    { purpose: 'Show one finding in full:', lines: ['report race-7f3a'] },
  ],
  groups: [{ title: 'Options', options: optionsNamed('report', 'open', 'verbose') }],
};

/** Without `namedFolders`, these are the runs of the last command. */
const storedRuns = async (namedFolders: readonly string[]): Promise<CommandRuns> => {
  if (namedFolders.length === 0) return await lastResults(say);
  const runs: RunResult[] = [];
  for (const folder of new Set(namedFolders.map((path) => resolve(path)))) {
    runs.push(await storedRun(folder));
  }
  return { runs, skipped: [] };
};

const reportRuns = async (namedFolders: readonly string[], flags: ReportFlags): Promise<void> => {
  const { report = flags.open ? [] : ['terminal'], open } = flags;
  const reportSpecs = withPage(report, open);
  const reports = await requestedReports(reportSpecs);
  const commandRuns = withPresentBaseline(await storedRuns(namedFolders));
  clearReportFiles(reports);
  process.exitCode = combineExitCodes(await writeReports(reports, commandRuns, flags));
  if (open) await openPage(reportSpecs, say);
};

/** @throws UsageError unless all words are numbers, which only the terminal can show alone */
const printProblems = async (words: readonly string[], flags: ReportFlags): Promise<void> => {
  if (!words.every(isProblemNumber) || flags.report || flags.open) {
    throw new UsageError(
      `report ${words.find(isProblemNumber)} shows one problem in the terminal, and takes only numbers`,
      { hint: '`report --open` and `report --report markdown` have all problems.' },
    );
  }
  const { problems } = answerOf(withPresentBaseline((await lastAnswer(say)).results));
  for (const problem of problemsNamed(words, problems, 'report')) {
    process.stdout.write(renderWholeProblem(problem, terminalOptions()));
  }
};

/**
 * A finding may occur with several pairs of requests, and only the record of the last test lists
 * them all. If another command has replaced that record, the finding is read from its run's folder.
 */
const printFindings = async (ids: readonly string[]): Promise<void> => {
  const stored = await readAnswer(LAST_ANSWER_FILE);
  const { entries } = baselineIn(stored?.baseline?.file ?? DEFAULT_BASELINE);
  const rules = { entries, ignored: [], failsOnWarnings: false };
  for (const id of ids) {
    const inLastTest = lastOccurrencesOf(id);
    const occurrences =
      inLastTest.length > 0
        ? inLastTest
        : occurrencesInRun(await storedRun(resolve(folderOfFinding(id))));
    for (const problem of findingProblemsOf(withId(occurrences, id), { runs: [] })) {
      const decided = { ...problem, ...decide(problem, rules), number: 0 };
      process.stdout.write(renderWholeProblem(decided, terminalOptions()));
    }
  }
};

export const addReportCommand = (program: Command): void => {
  withHelpPage(program.command('report'), HELP)
    .argument(
      '[runs...]',
      'Name the number of a problem in the last answer, the id of a finding, or the folders of runs. Without an argument, you get all runs of the last command.',
      offering([RUN_FOLDERS], repeated),
    )
    .action(async (foldersOrIds: readonly string[], flags: ReportFlags) => {
      if (foldersOrIds.some(isProblemNumber)) {
        return await printProblems(foldersOrIds, flags);
      }
      if (foldersOrIds.some(meansLastRun)) checkLastIsFinished();
      const ids = foldersOrIds.flatMap((word) => findingIdIn(word) ?? []);
      const isOnlyFindings =
        ids.length > 0 && ids.length === foldersOrIds.length && !flags.report && !flags.open;
      if (isOnlyFindings) await printFindings(ids);
      else await reportRuns(foldersOrIds.map(storedRunFolder), flags);
    });
};
