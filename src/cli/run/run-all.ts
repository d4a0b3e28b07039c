/** `redlock-chaos run`, step by step: chooses the runs, prepares and makes them, and reports. */
import { rmSync } from 'node:fs';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import type { Source } from '../../model/custom-lock.ts';
import { EXIT, RedlockChaosError } from '../../model/errors.ts';
import type { Scenario } from '../../model/scenario.ts';
import { testStatusOf } from '../../report/outcome/test-status.ts';
import { sourceInWords } from '../../run/planning/custom-lock-definition.ts';
import { waitsForLongLease } from '../../run/planning/lease-time.ts';
import { newProject } from '../../run/testbed/choose-mode.ts';
import { startSpareContenders } from '../../run/testbed/contender-process.ts';
import { type Baseline, openBaseline } from '../baseline/known-outcomes.ts';
import { loadCustomLock, sourcesOf } from '../custom-lock/load-lock.ts';
import { outputOf, type RunOutput } from '../output/run-output.ts';
import { jobsOf, type RunFlags, retriesOf, trialsOf } from '../run-flags.ts';
import { cellsOf } from '../selection/cells.ts';
import { onlyRuns } from '../selection/last-failed.ts';
import { partOf } from '../selection/part-of-cells.ts';
import { selectReplay } from '../selection/replay.ts';
import type { Selection } from '../selection/selection.ts';
import { fatalError, pairOf } from '../selection/unfit-pairs.ts';
import { earlierRuns } from '../selection/within-budget.ts';
import { writeLastCommand } from '../stored-runs/last-command.ts';
import { makeRuns } from './make-runs.ts';
import { prepareRuns } from './prepare-runs.ts';
import { CommandContext } from './run-context.ts';
import { unmeasuredLimits } from './unmeasured-limits.ts';

export interface RunAllOptions {
  readonly outputOf: typeof outputOf;
  /** Whether `--last-failed`, and `check` without a folder, mean these runs from now on. */
  readonly isRemembered: boolean;
}

/** `command`: the program of a custom lock, which is everything after `--`. */
export const runAll = async (
  flags: RunFlags,
  scenarios: readonly Scenario[],
  command: readonly string[],
  options: RunAllOptions = { outputOf, isRemembered: true },
): Promise<void> => {
  const [trials, retries, jobsIn] = [trialsOf(flags), retriesOf(flags), jobsOf(flags)];
  const sources = sourcesOf(flags, command);
  const earlier = await earlierRuns(flags);
  await using context = new CommandContext(flags);
  const { clock, progress, say, signal, record } = context;
  const baseline = openBaseline(flags, scenarios, clock);
  const output = await options.outputOf(flags, { trials, isCustomLock: sources.length > 0, aside: (write) => progress.aside(write) });
  let unfitError: RedlockChaosError | undefined;
  try {
    const selection = await chooseRuns(scenarios, sources, context);
    const prepared = await prepareRuns({ ...selection, cells: baseline.applyTo(selection.cells) }, context);
    const jobs = jobsIn(prepared.deployment.mode, prepared.cells.filter(({ plan }) => waitsForLongLease(plan)).length);
    const unfit = await makeRuns(prepared, { trials, retries, jobs, earlier }, output, context);
    unfitError = fatalError(selection.maySkip, prepared.cells.map(pairOf), unfit);
    // If other runs were made, their results are reported first.
    if (unfitError && record.runs.runs.length === 0 && !signal.aborted) throw unfitError;
  } catch (error) {
    await output.failed(record.runs, error);
    throw error;
  } finally {
    if (options.isRemembered) writeLastCommand(command, flags, { seed: record.seed, ...record.runs, say });
  }
  process.exitCode = await conclude(baseline, output, context, unfitError);
};

/** The runs of the command line, or their part for `--shard`. The preflights of custom locks run here. */
const chooseRuns = async (scenarios: readonly Scenario[], sources: readonly Source[], context: CommandContext): Promise<Selection> => {
  const { flags, progress, say, signal, record, pool } = context;
  const preflight = async (source: Source, chosen: readonly Scenario[]) => {
    using run = progress.ofRun(sourceInWords(source));
    const loading = { scenarios: chosen, say, signal, doing: run.doing };
    // Contenders on external servers need another environment than spare ones have.
    if (flags.infra === 'external') return await loadCustomLock(source, flags, loading);
    using _ = startSpareContenders(pool, newProject(), spareContendersFor(chosen, flags));
    return await loadCustomLock(source, flags, { ...loading, pool });
  };
  const requested =
    flags.replay === undefined
      ? await cellsOf(
          flags,
          scenarios,
          sources.map((source) => (chosen) => preflight(source, chosen)),
        )
      : selectReplay(flags.replay, flags);
  const selection = flags.lastFailed ? onlyRuns(requested, flags.lastFailed) : requested;
  record.seed = selection.cells[0]?.seed;
  record.skip(selection.skipped);
  if (!flags.shard) return selection;
  const { cells, shard } = partOf(selection.cells, trialsOf(flags), { ...flags, shard: flags.shard });
  record.shard = shard;
  return { ...selection, cells };
};

/** Two for the preflight, and two for each of the first runs. */
const spareContendersFor = (chosen: readonly Scenario[], flags: RunFlags): number =>
  2 + 2 * Math.min(chosen.length, jobsOf(flags)(flags.infra === 'local' ? 'local' : 'docker').most);

/** Writes the reports, and then removes the unwanted run folders. Resolves to the command's exit code. */
const conclude = async (
  baseline: Baseline,
  output: RunOutput,
  { flags, say, signal, record }: CommandContext,
  unfitError: RedlockChaosError | undefined,
): Promise<number> => {
  const commandRuns = record.runs;
  const { runs, shard } = commandRuns;
  // The command may have been stopped between two runs, or before the first.
  const stopped = signal.reason instanceof RedlockChaosError ? signal.reason : undefined;
  const codes = stopped ? runs.map(({ exitCode }) => exitCode) : baseline.exitCodes(commandRuns, say);
  // With `--shard`, another part may measure what this one could not.
  if (!stopped && !shard) codes.push(...unmeasuredLimits(flags.threshold ?? [], runs, say));
  const failure = stopped ?? unfitError;
  if (failure) codes.push(failure.exitCode);
  const reportExitCodes = await output.finish({ ...commandRuns, ...(failure && { failure: failure.message }) });
  if (unfitError) say(unfitError.sentence);
  const unwanted = flags.folders === 'failed' ? runs.filter((run) => testStatusOf(run) === 'passed') : [];
  for (const { folder, tries = [] } of unwanted)
    for (const one of [folder, ...tries.map((other) => other.folder)]) rmSync(one, { recursive: true, force: true });
  const exitCode = codes.length === 0 ? EXIT.usage : combineExitCodes([...codes, ...reportExitCodes]);
  if (!stopped) for (const line of baseline.closingLines(commandRuns, exitCode)) say(line);
  return exitCode;
};
