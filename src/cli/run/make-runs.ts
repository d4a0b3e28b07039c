/**
 * Makes the runs of `redlock-chaos run` on a scheduler, and passes each result to the output. With
 * `--trials` each cell is run several times. `--budget` and `--until-violation` can make the
 * remaining runs needless.
 */

import { isUnfit } from '../../judge/verdict/exit-code.ts';
import { UsageError } from '../../model/errors.ts';
import { nanosToMillis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { BatchProgress } from '../../report/terminal/batch-progress.ts';
import { Slots } from '../../testbed/slots.ts';
import type { Jobs } from '../run-flags.ts';
import { Scheduler } from '../scheduling/scheduler.ts';
import type { Cell } from '../selection/selection.ts';
import { pairOf, type UnfitPair, unfitPairOf } from '../selection/unfit-pairs.ts';
import { withinBudget } from '../selection/within-budget.ts';
import type { PreparedRuns } from './prepare-runs.ts';
import type { CommandContext } from './run-context.ts';
import { type TrialOptions, trialTask } from './run-trial.ts';

interface RunSettings {
  /** How often each cell is run. */
  readonly trials: number;
  /** How often a run that proved nothing is repeated, in each trial. */
  readonly retries: number;
  readonly jobs: Jobs;
  /** Reports of earlier runs, the latest last. With `--budget`, they decide what comes first. */
  readonly earlier: readonly (readonly RunResult[])[];
}

interface ResultListener {
  ran(result: RunResult, context: { cell: Cell; isOnlyCell: boolean }): Promise<void>;
}

/**
 * Resolves to the pairs whose run showed that the scenario does not fit the lock.
 * @throws the error of a run that could not start
 */
export const makeRuns = async (
  { cells: allCells, compose, deployment }: PreparedRuns,
  { trials, retries, jobs, earlier }: RunSettings,
  output: ResultListener,
  { flags, clock, progress, say, record, pool, onInternalError, ...context }: CommandContext,
): Promise<readonly UnfitPair[]> => {
  const { budget, env: environment = {}, keep = 'never', untilViolation } = flags;
  const cellsWithinBudget = budget
    ? withinBudget(allCells, { budget, trials, jobs: jobs.usual, earlier })
    : undefined;
  const cells = allCells.filter((cell) => cellsWithinBudget?.has(cell) ?? true);
  const scheduler = new Scheduler(jobs);
  // The scheduler aborts this when a run throws, which stops the other runs.
  const failure = new AbortController();
  const signal = AbortSignal.any([context.signal, failure.signal]);
  const hasTime = (): boolean => !budget || nanosToMillis(clock.now()) <= budget;
  // A mutex, so that the reports of parallel runs do not interleave.
  const printing = new Slots(1);
  const cellsWithoutResult = new Set(allCells);
  // The cells whose remaining runs may still start. `onResult` removes cells from it.
  const neededCells = new Set(cells);
  const unfit = new Map<Cell, UnfitPair>();

  const onResult: TrialOptions['onResult'] = async (cell, trial, result) => {
    cellsWithoutResult.delete(cell);
    // The run found that its scenario does not fit the lock, for example because a fault had no
    // target. It is reported as skipped, and not as a result.
    if (isUnfit(result)) {
      unfit.set(cell, unfitPairOf(cell, result));
      neededCells.delete(cell);
      return;
    }
    // Runs finish in any order, but reports list them by cell, and then by trial (from 1).
    const position = cells.indexOf(cell) * trials + trial - 1;
    record.add(result, position);
    if (!hasTime()) neededCells.clear();
    if (untilViolation && result.verdict === 'violated') neededCells.delete(cell);
    using _ = await printing.take();
    await output.ran(result, { cell, isOnlyCell: cells.length === 1 });
  };

  using batch = new BatchProgress(progress);
  const execution = {
    compose,
    deployment,
    environment,
    keep: keep === true ? 'always' : keep,
    signal,
    pool,
    onInternalError,
  } as const;
  const isNeeded = (cell: Cell): boolean => !signal.aborted && neededCells.has(cell);
  // With several locks, the progress display must say which one a run tests.
  const namesLock = new Set(cells.map(({ plan }) => plan.workload.name)).size > 1;
  const options: TrialOptions = {
    execution,
    trials,
    retries,
    namesLock,
    addToProgress: batch.add.bind(batch),
    say,
    isNeeded,
    mayRetry: hasTime,
    onResult,
  };
  const allTrials = Array.from({ length: trials }, (_, index) => index + 1);
  await scheduler.runAll(
    cells.flatMap((cell) =>
      // With `--shard`, `cell.trials` has only the trials that this machine makes.
      (cell.trials ?? allTrials).map((trial) => trialTask(cell, trial, options)),
    ),
    failure,
  );

  record.skip(unfit.values());
  const outOfBudgetError = new UsageError('there was no time for it within --budget');
  if (budget && !signal.aborted) {
    record.skip(
      [...cellsWithoutResult].map((cell) => ({ ...pairOf(cell), error: outOfBudgetError })),
    );
  }
  return [...unfit.values()];
};
