/**
 * `redlock-chaos merge`: combines the JSON reports of a command that `--shard i/n` split over
 * several machines. The result is one report and one exit code, as if a single machine had made all
 * runs. It works for `run`, `test` and `hunt`.
 */

import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { UsageError } from '../../model/errors.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { mergeParts } from '../../report/outcome/merge-parts.ts';
import { type BaselineFlags, openBaseline, withUpdatedBaseline } from '../baseline/use-baseline.ts';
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
import { newAnswerId, writeLastAnswer } from '../stored-runs/last-answer.ts';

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

/** Writes the merged reports, and resolves to the exit code. */
export const merge = async (paths: readonly string[], flags: MergeFlags): Promise<number> => {
  const reports = await requestedReports(flags.report ?? ['terminal']);
  const baseline = openBaseline(flags);
  // `findParts` reads the parts of `run` and `test`. The parts of a hunt have another format.
  const { parts, ...found } = await findParts(paths);
  const hunts = parts.length === 0 ? findDocuments(paths, isHuntPart) : undefined;
  if (hunts?.size) return mergeHuntParts(hunts, flags);
  if (parts.length === 0) {
    throw new UsageError(found.troubles[0] ?? `${paths.join(', ')}: no part is there`, {
      hint: 'Each machine writes its own: test or run with --shard 1/4 --report json=part-1.json.',
    });
  }
  clearReportFiles(reports);
  const { troubles, options, ...merged } = mergeParts(parts);
  const failure = [...found.troubles, ...troubles].join(' ');
  for (const trouble of [...found.troubles, ...troubles]) say(trouble);
  // The parts have stored their baseline, but `accept` may have added to its file since then.
  const hasSameFile =
    (merged.baseline?.file ?? baseline.file) === baseline.file && existsSync(baseline.file);
  const joined = {
    ...merged,
    answerId: newAnswerId(),
    ...((flags.baseline !== undefined || flags.updateBaseline || hasSameFile) && { baseline }),
    unmeasured: unmeasuredLimits(limitsIn(options), merged.runs),
    ...(failure !== '' && { failure }),
  };
  const results = withUpdatedBaseline(joined, flags, { clock: clockFrom(newOrigin()), say });
  writeLastAnswer(results, say);
  await writeJobSummary(results);
  const writeFailureCodes = await writeReports(reports, results);
  return combineExitCodes([answerOf(results).exitCode, ...writeFailureCodes]);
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
          description: 'Use this baseline, and not the one with which the parts were made.',
        },
        ...optionsNamed('updateBaseline', 'reason'),
      ],
    },
  ],
};

export const addMergeCommand = (program: Command): void => {
  withHelpPage(program.command('merge'), HELP)
    .argument(
      '<parts...>',
      'Name the file that each part wrote with `--report json=FILE`, or with `--json` in a hunt. You can also name folders of such files.',
    )
    .action(async (paths: readonly string[], flags: MergeFlags) => {
      process.exitCode = await merge(paths, flags);
    });
};
