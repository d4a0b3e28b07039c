/**
 * What the commands `hunt` and `shrink` share. Both make up their runs as they go, instead of
 * taking scenarios from the catalogue. So both need the same options, a time limit, and a runner on
 * prepared servers. `HuntBed` bundles those, and `onHuntBed` sets them up and cleans up afterwards.
 */

import { RedlockChaosError, UsageError } from '../../model/errors.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';
import { withDeadline } from '../../run/conductor/run-deadline.ts';
import type { Admit } from '../../search/run-batches.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { withRefusals } from '../run/after-refusals.ts';
import { prepareRuns } from '../run/prepare-runs.ts';
import { CommandContext } from '../run/run-context.ts';
import { concurrencyOf, type RunFlags } from '../run-flags.ts';
import { Scheduler } from '../scheduling/scheduler.ts';
import type { Cell, Selection } from '../selection/selection.ts';

const DEFAULT_TIME: Millis = 600_000;
const LONGEST_TIME: Millis = 7 * 24 * 3_600_000;

/**
 * The value of `--for`, which `test` has too.
 * @throws UsageError
 */
export const timeLimitOf = ({ for: time = DEFAULT_TIME }: RunFlags): Millis => {
  if (time > LONGEST_TIME) {
    throw new UsageError('--for: a command lasts a week at most', {
      hint: 'A hunt goes on with --resume after that.',
    });
  }
  return time;
};

export interface HuntBed
  extends Pick<CommandContext, 'flags' | 'progress' | 'clock' | 'record' | 'onInternalError'> {
  readonly runner: StoryRunner;
  /** How many random schedules, or repeats of a failure, run at once. */
  readonly jobs: number;
  /**
   * Waits until the machine has room for another run. The sweep uses this instead of `jobs`: its
   * runs mostly wait, so more of them fit.
   */
  readonly admit: Admit;
  /** Aborts when time is over, or the user interrupts. */
  readonly signal: AbortSignal;
  /** The time until `--for` is over. */
  readonly timeLeft: () => Millis;
}

/**
 * @param select chooses one run that is typical of all, from which the servers are prepared
 * @param work resolves to the exit code. Ctrl-C or another signal overrides that.
 */
export const onHuntBed = async (
  flags: RunFlags,
  select: (context: CommandContext) => Selection | Promise<Selection>,
  work: (bed: HuntBed, cell: Cell) => Promise<number>,
): Promise<void> => {
  const time = timeLimitOf(flags);
  const environment = flags.env ?? {};
  const jobsIn = concurrencyOf(flags);
  await using context = new CommandContext(flags);
  const { clock, progress, signal, pool, record, onInternalError } = context;
  const prepare = async () => prepareRuns(await select(context), context);
  const { cells, compose, deployment } = await prepare().catch((error: unknown) => {
    throw withRefusals(error, context.commandGuard);
  });
  // `select` has planned exactly one run, and `prepareRuns` throws if that cannot be made here.
  const [cell] = cells as [Cell];
  using runner = new StoryRunner(cell.plan, {
    compose,
    deployment,
    environment,
    pool,
    onInternalError,
  });
  const timeLeft = (): Millis => Math.max(0, time - nanosToMillis(clock.now()));
  using deadline = withDeadline(timeLeft(), signal);
  const jobs = jobsIn(deployment.mode);
  const { admit } = new Scheduler(jobs);
  // Random schedules have short leases, so they get only the number of parallel runs that is
  // allowed even on a busy machine.
  const exitCode = await work(
    {
      flags,
      progress,
      clock,
      record,
      onInternalError,
      runner,
      jobs: jobs.least,
      admit,
      signal: deadline.signal,
      timeLeft,
    },
    cell,
  );
  // If the command was interrupted, the signal's reason is an error with its own exit code.
  const { reason } = signal;
  process.exitCode = reason instanceof RedlockChaosError ? reason.exitCode : exitCode;
};
