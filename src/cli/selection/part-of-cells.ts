/** `--shard 2/4`: the second of four parts of the requested runs. */
import { UsageError } from '../../model/errors.ts';
import type { Shard, SharedRun } from '../../model/shard.ts';
import type { RunFlags } from '../run-flags.ts';
import { type Load, shareOut } from '../scheduling/share-out.ts';
import { dependsOnTiming } from '../scheduling/timed.ts';
import { usualTimeOf } from '../scheduling/usual-time.ts';
import type { Cell } from './selection.ts';

/** The options that decide which runs are made, or how they end. */
const DECIDING = [
  'infra',
  'on',
  'seed',
  'trials',
  'untilViolation',
  'contenders',
  'ttl',
  'work',
  'lockOption',
  'expect',
  'accept',
  'threshold',
  'baseline',
  'data',
  'verifySql',
  'verify',
] as const satisfies readonly (keyof RunFlags)[];

const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

const decidingOptions = (flags: RunFlags): Record<string, string> =>
  Object.fromEntries(
    DECIDING.map(
      (name) => [name, flags[name] === undefined ? '' : textOf(flags[name])] as const,
    ).filter(([, text]) => text !== '' && text !== '{}'),
  );

/**
 * Ignores random faults: each machine may draw different ones, but all machines must divide the
 * runs in the same way.
 */
const loadOf = ({ plan: { scenario, story } }: Cell): Load => ({
  time: usualTimeOf(scenario.name),
  alone: dependsOnTiming(story),
});

export interface SelectedPart {
  /** Each with the trials that belong to the part. */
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
  const all = cells.flatMap((cell) =>
    Array.from({ length: trials }, (_, at) => ({ cell, trial: at + 1 })),
  );
  if (all.length < total) {
    throw new UsageError(
      `--shard ${index}/${total}: that is more parts than there are runs: ${all.length}`,
      {
        hint: 'Use fewer parts.',
      },
    );
  }
  const parts = shareOut(
    all.map(({ cell }) => loadOf(cell)),
    total,
  );
  const runs = all.map(
    ({ cell: { plan }, trial }, place): SharedRun => ({
      scenario: plan.scenario.name,
      lock: plan.workload.name,
      ...(trials > 1 && { trial }),
      shard: parts[place] ?? 0,
    }),
  );
  const runsOfPart = all.filter((_, place) => parts[place] === index);
  return {
    cells: cells
      .map((cell) => ({
        ...cell,
        trials: runsOfPart.filter((one) => one.cell === cell).map(({ trial }) => trial),
      }))
      .filter((cell) => cell.trials.length > 0),
    shard: { index, total, options: decidingOptions(flags), runs },
  };
};

/** A part of a test that has only trials of the data. */
export const partWithoutRuns = (flags: RunFlags & Required<Pick<RunFlags, 'shard'>>): Shard => ({
  ...flags.shard,
  options: decidingOptions(flags),
  runs: [],
});
