/**
 * Implements `--shard 2/4`: picks the second of four parts of the requested runs, so that several
 * CI machines can share a command. Every machine computes the same division by itself, and `merge`
 * combines their reports. A cell is one scenario on one lock, and `--trials n` runs each cell n
 * times.
 */
import { createHash } from 'node:crypto';
import { UsageError } from '../../model/errors.ts';
import type { Shard, SharedRun } from '../../model/shard.ts';
import { readHeaders } from '../requests/read-headers.ts';
import { readRequests } from '../requests/read-requests.ts';
import { loadsOf, namesData } from '../requests/service-flags.ts';
import type { RunFlags } from '../run-flags.ts';
import { type Load, shareOut } from '../scheduling/share-out.ts';
import { dependsOnTiming } from '../scheduling/timed.ts';
import { usualTimeOf } from '../scheduling/usual-time.ts';
import type { TestFlags } from '../test-options.ts';
import type { Cell } from './selection.ts';

/**
 * The options that affect which runs are made or how they end. Each part records them, so that
 * `merge` can check that all parts agree.
 */
const DECIDING_OPTIONS = [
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
  'verifySerial',
  'refusedIf',
  'showValues',
] as const satisfies readonly (keyof RunFlags)[];

const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

const digestOf = (value: unknown): string | undefined =>
  value === undefined
    ? undefined
    : `sha256:${createHash('sha256').update(textOf(value)).digest('hex').slice(0, 12)}`;

/**
 * The options that decide which pairs of requests are raced, and how. They may contain credentials,
 * so reports get only their digests. The values of `--header` are left out, because each machine
 * may have a token of its own.
 */
const requestOptions = (flags: TestFlags): Record<string, string | undefined> => {
  const loads = loadsOf(flags);
  const hasSeveralRequests = loads.length > 1 || flags.request !== undefined;
  return {
    request: digestOf(flags.request && readRequests(flags.request)),
    load: digestOf(hasSeveralRequests && loads.length > 0 ? loads : undefined),
    header: flags.header && Object.keys(readHeaders('--header', flags.header)).sort().join(),
    prepare: digestOf(flags.prepare),
    state: digestOf(flags.state),
    ignore: flags.ignore?.filter(namesData).toSorted().join(),
  };
};

const decidingOptions = (flags: RunFlags): Record<string, string> =>
  Object.fromEntries(
    [
      ...DECIDING_OPTIONS.map((name) => [name, flags[name]] as const),
      ...Object.entries(requestOptions(flags)),
    ]
      .map(([name, value]) => [name, textOf(value ?? '')] as const)
      .filter(([, text]) => text !== '' && text !== '{}'),
  );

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
    shard: { index, total, options: decidingOptions(flags), runs },
  };
};

/** The record of a part of `test` that runs no scenario, and only checks the application's data. */
export const partWithoutRuns = (flags: RunFlags & Required<Pick<RunFlags, 'shard'>>): Shard => ({
  ...flags.shard,
  options: decidingOptions(flags),
  runs: [],
});
