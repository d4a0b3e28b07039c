/**
 * Implements `--budget 20m`: picks the most informative cells that fit into this time. Reports of
 * earlier commands, given with `--earlier`, show which ones those are. Cells that were left out
 * last time come first, so nightly jobs rotate through the scenarios.
 */
import { UsageError } from '../../model/errors.ts';
import { duration } from '../../model/phrases.ts';
import { longestHold } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { testStatusOf } from '../../report/outcome/test-status.ts';
import type { RunFlags } from '../run-flags.ts';
import { dependsOnTiming } from '../scheduling/timed.ts';
import { usualTimeOf } from '../scheduling/usual-time.ts';
import { runsAt } from '../stored-runs/runs-at.ts';
import type { Cell } from './selection.ts';

/**
 * The runs of each `--earlier` report.
 * @throws UsageError for `--earlier` without `--budget`, and for `--budget` with `--shard`
 */
export const earlierRuns = async ({
  budget,
  earlier = [],
  shard,
}: RunFlags): Promise<readonly (readonly RunResult[])[]> => {
  if (budget === undefined && earlier.length > 0) {
    throw new UsageError('--earlier is for --budget', {
      hint: 'Add the available time: --budget 20m.',
    });
  }
  if (budget !== undefined && shard) {
    throw new UsageError(
      '--budget does not go with --shard: a skipped run would look like a lost one',
      {
        hint: 'Leave out --budget, and add machines to save time.',
      },
    );
  }
  return await Promise.all(earlier.map(async (path) => (await runsAt(path)).runs));
};

/**
 * The priority of a cell, where lower goes first: 0 if it was not run last time, 1 if it failed, 2
 * if its verdict has varied, and 3 otherwise.
 */
const rankOf = ({ plan }: Cell, earlier: readonly (readonly RunResult[])[]): number => {
  const runsByReport = earlier.map((runs) =>
    runs.filter(
      ({ scenario, lock }) => scenario === plan.scenario.name && lock === plan.workload.name,
    ),
  );
  const latest = runsByReport.at(-1) ?? [];
  if (latest.length === 0) return 0;
  if (latest.some((run) => testStatusOf(run) !== 'passed')) return 1;
  return new Set(runsByReport.flat().map(({ verdict }) => verdict)).size > 1 ? 2 : 3;
};

interface Budget {
  readonly budget: Millis;
  /** How often each cell is run. */
  readonly trials: number;
  /** How many run at once. */
  readonly jobs: number;
  /** Reports of earlier runs, the latest last. */
  readonly earlier: readonly (readonly RunResult[])[];
}

/**
 * Picks cells by rank, as long as they fit into the time that is left.
 * @throws UsageError if there is no time for any
 */
export const withinBudget = (
  cells: readonly Cell[],
  { budget, trials, jobs, earlier }: Budget,
): ReadonlySet<Cell> => {
  // How much of the budget a cell is expected to use.
  const timeOf = ({ plan: { scenario, story } }: Cell): Millis => {
    // A run lasts at least as long as one holder keeps the lock, which `--work` can extend.
    const timeOfRun = Math.max(usualTimeOf(scenario.name), longestHold(story));
    // A run with a limit on a measurement, such as the longest wait, has the machine to itself.
    const parallelRuns = dependsOnTiming(story) ? 1 : Math.min(jobs, cells.length);
    return (timeOfRun * trials) / parallelRuns;
  };
  const chosen = new Set<Cell>();
  let timeLeft = budget;
  for (const cell of cells.toSorted(
    (first, second) => rankOf(first, earlier) - rankOf(second, earlier),
  )) {
    const time = timeOf(cell);
    if (time > timeLeft) continue;
    timeLeft -= time;
    chosen.add(cell);
  }
  if (chosen.size > 0 || cells.length === 0) return chosen;
  throw new UsageError(`--budget ${duration(budget)}: that is too short for any run`, {
    hint: `The shortest takes about ${duration(Math.min(...cells.map(timeOf)))}.`,
  });
};
