/**
 * `redlock-chaos merge`: combines the JSON reports of a command that `--shard i/n` split over
 * several machines. The result is one report and one exit code, as if a single machine had made all
 * runs. It works for `run`, `test` and `hunt`.
 */

import type { Command } from 'commander';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { EXIT, UsageError } from '../../model/errors.ts';
import type { Scenario } from '../../model/scenario.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import { mergeParts, type ShardReport } from '../../report/outcome/merge-parts.ts';
import { scorecardOf } from '../../report/scorecard/scorecard.ts';
import { type BaselineFlags, openBaseline } from '../baseline/known-outcomes.ts';
import { withUpdatedBaseline } from '../baseline/test-baseline.ts';
import type { HelpPage } from '../help/help-page.ts';
import { optionsNamed } from '../help/options-of-table.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { isHuntPart, mergeHunts } from '../hunt/merge-hunts.ts';
import {
  clearReportFiles,
  requestedReports,
  writeJobSummary,
  writeReports,
} from '../output/asked-reports.ts';
import { say } from '../output/output.ts';
import { terminalOptions } from '../output/terminal.ts';
import { limitsIn, unmeasuredLimits } from '../run/unmeasured-limits.ts';
import { findDocuments, findParts } from '../stored-runs/find-parts.ts';
import { writeLastTest } from '../stored-runs/last-test.ts';

interface MergeFlags extends BaselineFlags {
  readonly report?: readonly string[];
}

/** Prints the merged report of `hunt --shard`, and returns its exit code. */
const mergeHuntParts = (hunts: Map<string, unknown>, flags: MergeFlags): number => {
  if (flags.report || flags.baseline !== undefined) {
    throw new UsageError('--report and --baseline are for parts of `run`, and these are of a hunt');
  }
  const { text, exitCode } = mergeHunts(hunts, terminalOptions());
  process.stdout.write(text);
  return exitCode;
};

const checkBaselineApplies = (flags: MergeFlags, parts: readonly ShardReport[]): void => {
  if (flags.baseline === undefined) return;
  if (
    !flags.updateBaseline &&
    parts.every(({ shard }) => shard.options['baseline'] === undefined)
  ) {
    throw new UsageError(
      `--baseline ${flags.baseline}: the parts were run without it, and are judged already`,
      { hint: 'Give it to each part.' },
    );
  }
};

/** Writes the merged reports, and resolves to the exit code. `scenarios` are the built-in ones. */
export const merge = async (
  paths: readonly string[],
  flags: MergeFlags,
  scenarios: readonly Scenario[],
): Promise<number> => {
  const reports = await requestedReports(flags.report ?? ['terminal']);
  const clock = clockFrom(newOrigin());
  const baseline = openBaseline(flags, scenarios, clock);
  // `findParts` reads the parts of `run` and `test`. The parts of a hunt have another format.
  const { parts, ...found } = await findParts(paths);
  const hunts = parts.length === 0 ? findDocuments(paths, isHuntPart) : undefined;
  if (hunts?.size) return mergeHuntParts(hunts, flags);
  if (parts.length === 0) {
    throw new UsageError(found.troubles[0] ?? `${paths.join(', ')}: no part is there`, {
      hint: 'Each machine writes its own: test or run with --shard 1/4 --report json=part-1.json.',
    });
  }
  checkBaselineApplies(flags, parts);
  clearReportFiles(reports);
  const { runs, skipped, test, ...merged } = mergeParts(parts);
  const problems = [...found.troubles, ...merged.troubles];
  for (const problem of problems) say(problem);
  const mergedRuns = {
    runs,
    skipped,
    ...(test && {
      // The baseline of a test is updated only if all parts could be merged.
      test: problems.length > 0 ? test : withUpdatedBaseline(test, flags, { clock, say }),
    }),
    ...(problems.length > 0 && { failure: problems.join(' ') }),
  };
  const codes = [
    ...(test ? [] : baseline.exitCodes(mergedRuns, say)),
    // A `--threshold` that no run of any part could measure makes the result inconclusive.
    ...unmeasuredLimits(limitsIn(merged.options), runs, say),
  ];
  writeLastTest(mergedRuns, say);
  await writeJobSummary(mergedRuns);
  const writeFailureCodes = await writeReports(reports, mergedRuns);
  // The parts of `test` get one overall verdict, which replaces the exit codes of the single runs.
  const testVerdict = scorecardOf(mergedRuns).test;
  if (testVerdict) return writeFailureCodes[0] ?? testVerdict.exitCode;
  // The merge leaves out a duplicate part, or one of another command. Its violations still count.
  const leftOutCodes = parts.flatMap((part) =>
    part.runs.filter((run) => !runs.includes(run)).map(({ exitCode }) => exitCode),
  );
  if (problems.length > 0) codes.push(EXIT.infrastructure);
  // `codes` is empty only if no part has made any run.
  const exitCode =
    codes.length === 0
      ? EXIT.usage
      : combineExitCodes([...codes, ...leftOutCodes, ...writeFailureCodes]);
  for (const line of baseline.closingLines(mergedRuns, exitCode)) say(line);
  return exitCode;
};

const HELP: HelpPage = {
  summary: 'Join the parts of a test that ran on several machines.',
  description: [
    'Join the parts of a `test`, `run` or `hunt` that `--shard` has spread over several machines. You get one report and one exit code, as if a single machine had done all the work. The command fails if a part is missing.',
  ],
  examples: [
    {
      purpose: 'Join the JSON reports in the folder `parts`, and write a JUnit file:',
      lines: ['merge parts --report terminal --report junit=junit.xml'],
    },
  ],
  groups: [
    {
      title: 'Options',
      options: [
        ...optionsNamed('report'),
        {
          flags: '--baseline <file>',
          description:
            'Name the baseline with which the parts were made, to learn which of its entries are no longer needed.',
        },
        ...optionsNamed('updateBaseline', 'reason'),
      ],
    },
  ],
};

export const addMergeCommand = (program: Command, scenarios: readonly Scenario[]): void => {
  withHelpPage(program.command('merge'), HELP)
    .argument(
      '<parts...>',
      'Name the file that each part wrote with `--report json=FILE`, or with `--json` in a hunt. You can also name folders of such files.',
    )
    .action(async (paths: readonly string[], flags: MergeFlags) => {
      process.exitCode = await merge(paths, flags, scenarios);
    });
};
