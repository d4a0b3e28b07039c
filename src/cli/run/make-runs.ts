/** Runs all cells, and passes each result to the output. Stops early for `--budget` and `--until-violation`. */
import { EXIT, UsageError } from '../../model/errors.ts';
import { millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { RunOutput } from '../output/run-output.ts';
import type { Jobs } from '../run-flags.ts';
import type { Cell } from '../selection/selection.ts';
import { withinBudget } from '../selection/within-budget.ts';
import type { PreparedRuns } from './prepare-runs.ts';
import { runCells } from './run-cells.ts';
import type { CommandContext } from './run-context.ts';

interface RunSettings {
  /** How often each run is repeated. */
  readonly trials: number;
  /** How often a run that proved nothing is made again. */
  readonly retries: number;
  readonly jobs: Jobs;
  /** Reports of earlier runs, the latest last: with `--budget` they decide what comes first. */
  readonly earlier: readonly (readonly RunResult[])[];
  /** A scenario that turns out not to be for the lock is listed, and does not stop the others. */
  readonly omitsUnfit: boolean;
}

/** Runs that do not fit into `--budget` are skipped. */
export const makeRuns = async (
  prepared: PreparedRuns,
  settings: RunSettings,
  output: RunOutput,
  context: CommandContext,
): Promise<void> => {
  const { budget } = context.flags;
  if (!budget) {
    await makeAll(prepared, settings, output, context);
    return;
  }
  const chosen = withinBudget(prepared.cells, { ...settings, jobs: settings.jobs.usual, budget });
  const cells = prepared.cells.filter((cell) => chosen.has(cell));
  const begun = await makeAll({ ...prepared, cells }, settings, output, context);
  if (context.signal.aborted) return;
  for (const cell of prepared.cells) if (!begun.has(cell)) context.record.skipCell(cell, 'there was no time for it within --budget');
};

/** Resolves to the cells that were started. */
const makeAll = async (
  { cells, compose, deployment }: PreparedRuns,
  { trials, retries, jobs, omitsUnfit }: RunSettings,
  output: RunOutput,
  { flags, clock, progress, signal, record, pool }: CommandContext,
): Promise<ReadonlySet<Cell>> => {
  const { budget, env = {}, keep = 'never', untilViolation } = flags;
  const begun = new Set<Cell>();
  /** Cells that need no more runs. */
  const finishedCells = new Set<Cell>();
  const hasTime = (): boolean => !budget || millis(clock.now()) <= budget;
  const options = {
    compose,
    deployment,
    environment: env,
    keep: keep === true ? 'always' : keep,
    signal,
    trials,
    retries,
    jobs,
    progress,
    pool,
    finishedCells,
    hasTime,
  } as const;
  for await (const { cell, result, index } of runCells(cells, options)) {
    begun.add(cell);
    if (result.exitCode === EXIT.usage) {
      const reason = result.failure ?? 'refused';
      if (!omitsUnfit) throw new UsageError(reason);
      if (!finishedCells.has(cell)) record.skipCell(cell, reason);
      finishedCells.add(cell);
      continue;
    }
    record.add(result, index);
    // The runs took longer than planned: no time is left.
    if (!hasTime()) for (const late of cells) finishedCells.add(late);
    await output.ran(result, { alone: cells.length === 1 });
    if (untilViolation && result.verdict === 'violated') finishedCells.add(cell);
  }
  return begun;
};
