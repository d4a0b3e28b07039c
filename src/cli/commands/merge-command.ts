/** `redlock-chaos merge`: one report of the parts that `--shard` has made on several machines. */
import type { Command } from 'commander';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { EXIT, UsageError } from '../../model/errors.ts';
import type { Scenario } from '../../model/scenario.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import { mergeParts } from '../../report/outcome/merge-parts.ts';
import { scorecardOf } from '../../report/scorecard/scorecard.ts';
import { type BaselineFlags, openBaseline } from '../baseline/known-outcomes.ts';
import { isHuntPart, mergeHunts } from '../hunt/merge-hunts.ts';
import { offering, repeated } from '../options.ts';
import {
  clearReportFiles,
  REPORT,
  REPORT_NAMES,
  requestedReports,
  writeJobSummary,
  writeReports,
} from '../output/asked-reports.ts';
import { say } from '../output/output.ts';
import { terminalOptions } from '../output/terminal.ts';
import { limitsIn, unmeasuredLimits } from '../run/unmeasured-limits.ts';
import { findDocuments, findParts } from '../stored-runs/find-parts.ts';

interface MergeFlags extends BaselineFlags {
  readonly report?: readonly string[];
}

/** `scenarios`: the catalogue. Resolves to the exit code. */
export const merge = async (
  paths: readonly string[],
  flags: MergeFlags,
  scenarios: readonly Scenario[],
): Promise<number> => {
  const reports = await requestedReports(flags.report ?? ['terminal']);
  const baseline = openBaseline(flags, scenarios, clockFrom(newOrigin()));
  const { parts, ...found } = await findParts(paths);
  const hunts = parts.length === 0 ? findDocuments(paths, isHuntPart) : undefined;
  if (hunts?.size) {
    if (flags.report || flags.baseline !== undefined) {
      throw new UsageError(
        '--report and --baseline are for parts of `run`, and these are of a hunt',
      );
    }
    const { text, exitCode } = mergeHunts(hunts, terminalOptions());
    process.stdout.write(text);
    return exitCode;
  }
  if (parts.length === 0) {
    throw new UsageError(found.troubles[0] ?? `${paths.join(', ')}: no part is there`, {
      hint: 'Each machine writes its own: test or run with --shard 1/4 --report json=part-1.json.',
    });
  }
  if (flags.baseline !== undefined && parts.some(({ test }) => test)) {
    throw new UsageError('--baseline is for parts of `run`, and these are of `test`', {
      hint: 'Give --require or --ignore to each part.',
    });
  }
  if (
    flags.baseline !== undefined &&
    !flags.updateBaseline &&
    parts.every(({ shard }) => shard.options['baseline'] === undefined)
  ) {
    throw new UsageError(
      `--baseline ${flags.baseline}: the parts were run without it, and are judged already`,
      {
        hint: 'Give it to each `run`.',
      },
    );
  }
  clearReportFiles(reports);
  const { runs, skipped, test, ...merged } = mergeParts(parts);
  const troubles = [...found.troubles, ...merged.troubles];
  for (const trouble of troubles) say(trouble);
  const mergedRuns = {
    runs,
    skipped,
    ...(test && { test }),
    ...(troubles.length > 0 && { failure: troubles.join(' ') }),
  };
  const codes = [
    ...baseline.exitCodes(mergedRuns, say),
    ...unmeasuredLimits(limitsIn(merged.options), runs, say),
  ];
  await writeJobSummary(mergedRuns);
  const unwritten = await writeReports(reports, mergedRuns);
  const verdict = scorecardOf(mergedRuns).test;
  if (verdict) return unwritten[0] ?? verdict.exitCode;
  // Violations in a skipped part count too.
  const leftOut = parts.flatMap((part) =>
    part.runs.filter((run) => !runs.includes(run)).map(({ exitCode }) => exitCode),
  );
  if (troubles.length > 0) codes.push(EXIT.infrastructure);
  const exitCode =
    codes.length === 0 ? EXIT.usage : combineExitCodes([...codes, ...leftOut, ...unwritten]);
  for (const line of baseline.closingLines(mergedRuns, exitCode)) say(line);
  return exitCode;
};

export const addMergeCommand = (program: Command, scenarios: readonly Scenario[]): void => {
  program
    .command('merge')
    .description(
      'Put the parts of `test`, `run` or `hunt` with --shard together: one report and one exit code, as if it had been one command',
    )
    .argument(
      '<parts...>',
      'what each part wrote with --report json=FILE (of a hunt: --json), or folders with such files',
    )
    .option('--report <name[=file]>', REPORT, offering(REPORT_NAMES, repeated))
    .option(
      '--baseline <file>',
      'the baseline that the parts were run with; reports entries that are no longer needed',
    )
    .option('--update-baseline', 'accept the results, and write them to that file')
    .option('--reason <text>', 'with --update-baseline: why new entries are accepted')
    .action(async (paths: readonly string[], flags: MergeFlags) => {
      process.exitCode = await merge(paths, flags, scenarios);
    });
};
