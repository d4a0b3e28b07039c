/** Implements `--shard`: divides all runs among the parts, and picks this machine's share. */

import type { Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import type { Shard, SharedRun } from '../../model/shard.ts';
import type { RunFlags } from '../run-flags.ts';
import { type Load, shareOut } from '../scheduling/share-out.ts';
import { dependsOnTiming } from '../scheduling/timed.ts';
import { usualTimeOf } from '../scheduling/usual-time.ts';
import type { Cell } from './selection.ts';
import { shardOptionsOf } from './shard-options.ts';

/**
 * How long a run takes, and whether it needs the machine to itself. This ignores random faults,
 * which may differ between machines, because all machines must divide the runs in the same way.
 */
const loadOf = ({ plan: { scenario, story } }: Cell): Load => ({
  time: usualTimeOf(scenario.name),
  alone: dependsOnTiming(story),
});

export interface SelectedPart {
  /** The cells to run on this machine, each with the numbers of its trials. */
  readonly cells: readonly Cell[];
  readonly shard: Shard;
}

/**
 * @throws UsageError if there are more parts than runs: a part without runs would look like a
 *   success
 */
export const partOf = (
  cells: readonly Cell[],
  trials: number,
  flags: RunFlags & Required<Pick<RunFlags, 'shard'>>,
): SelectedPart => {
  const { index, total } = flags.shard;
  if (flags.updateBaseline) {
    throw new UsageError(
      '--update-baseline does not go with --shard: one part has only some of the runs',
      {
        hint: 'Give it to `redlock-chaos merge`, with --baseline.',
      },
    );
  }
  const allTrials = cells.flatMap((cell) =>
    Array.from({ length: trials }, (_, offset) => ({ cell, trial: offset + 1 })),
  );
  if (allTrials.length < total) {
    throw new UsageError(
      `--shard ${index}/${total}: that is more parts than there are runs: ${allTrials.length}`,
      {
        hint: 'Use fewer parts.',
      },
    );
  }
  // The number of the part, from 1, for each item of `allTrials`.
  const shardOfTrial = shareOut(
    allTrials.map(({ cell }) => loadOf(cell)),
    total,
  );
  // Each part records the runs of all parts, so that `merge` can tell which are missing.
  const runs = allTrials.map(
    ({ cell: { plan }, trial }, position): SharedRun => ({
      scenario: plan.scenario.name,
      lock: plan.workload.name,
      ...(trials > 1 && { trial }),
      shard: shardOfTrial[position] ?? 0,
    }),
  );
  const runsOfPart = allTrials.filter((_, position) => shardOfTrial[position] === index);
  return {
    cells: cells
      .map((cell) => ({
        ...cell,
        trials: runsOfPart.filter((run) => run.cell === cell).map(({ trial }) => trial),
      }))
      .filter((cell) => cell.trials.length > 0),
    shard: { ...partWithoutRuns(flags, cells[0]?.plan.workload.program?.source), runs },
  };
};

/** The record of a part of `test` that runs no scenario, and only checks the application's data. */
export const partWithoutRuns = (
  flags: RunFlags & Required<Pick<RunFlags, 'shard'>>,
  source: Source | undefined,
): Shard => ({
  ...flags.shard,
  options: shardOptionsOf(flags, source),
  runs: [],
});
