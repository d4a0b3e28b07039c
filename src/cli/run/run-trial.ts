/**
 * Wraps one run of a cell as a task for the scheduler. The task also shows the run's progress, and
 * retries a run that proved nothing.
 */

import { messageOf, reportingTo } from '../../model/errors.ts';
import { stretchOf } from '../../model/stretch.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { CountedRun } from '../../report/terminal/batch-progress.ts';
import {
  type ExecuteOptions,
  execute,
  keptInWords,
  writeResult,
} from '../../run/conductor/execute.ts';
import { planRun } from '../../run/planning/plan-run.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';
import { removeRun } from '../../testbed/privacy/private-folders.ts';
import { fixedLeaseTime } from '../../workloads/lock/planning/lease-time.ts';
import type { Task } from '../scheduling/scheduler.ts';
import { runsAlone } from '../scheduling/timed.ts';
import { usualTimeOf } from '../scheduling/usual-time.ts';
import { type Cell, seedOf } from '../selection/selection.ts';
import { endsAfterRefusals } from './after-refusals.ts';
import { repeatUntilAnswered } from './run-again.ts';

export interface TrialOptions {
  readonly execution: Required<
    Pick<
      ExecuteOptions,
      'compose' | 'deployment' | 'keep' | 'signal' | 'environment' | 'pool' | 'onInternalError'
    >
  > &
    Pick<ExecuteOptions, 'knownBugs'>;
  readonly trials: number;
  readonly retries: number;
  /** The command has several locks, so progress must say which one a run tests. */
  readonly namesLock: boolean;
  /** Adds a run of the cell to the progress of the whole command. */
  readonly addToProgress: (
    schedulingNeeds: Pick<Task, 'usual' | 'alone'>,
    cell: Cell,
  ) => CountedRun;
  readonly say: (line: string) => void;
  /** Asked before each run of the cell. */
  readonly isNeeded: (cell: Cell) => boolean;
  /** Asked before a run that proved nothing is tried again. */
  readonly mayRetry: () => boolean;
  /**
   * Resolves to whether the forecast was right. Each result waits for it, and is dropped if it is
   * false. Default: true.
   */
  readonly forecastConfirmed?: Promise<boolean>;
  readonly onResult: (cell: Cell, trial: number, result: RunResult) => Promise<void>;
}

export const trialTask = (cell: Cell, trial: number, options: TrialOptions): Task => {
  const {
    execution,
    trials,
    retries,
    namesLock,
    addToProgress,
    say,
    isNeeded,
    mayRetry,
    forecastConfirmed = true,
    onResult,
  } = options;
  const { scenario, workload } = cell.plan;
  const lockInTitle = namesLock ? ` × ${workload.name}` : '';
  const trialInTitle = trials > 1 ? ` (${trial} of ${trials})` : '';
  const title = `${scenario.name}${lockInTitle}${trialInTitle}`;
  const trialSeed = seedOf(cell.seed, trial, trials);
  // Random faults are drawn from the seed, so each run has a plan of its own.
  const planOf = (seed: string, stretch = 1) =>
    planRun(scenario, workload, { ...cell.overrides, ...(stretch > 1 && { stretch }) }, seed);
  const firstPlan = trial === 1 ? cell.plan : planOf(trialSeed);
  const schedulingNeeds = {
    alone: runsAlone(firstPlan.story),
    usual: usualTimeOf(scenario.name) + fixedLeaseTime(firstPlan),
  };
  const taskProgress = addToProgress(schedulingNeeds, cell);

  const isToBeReported = async (result: RunResult): Promise<boolean> =>
    (await forecastConfirmed) &&
    !endsAfterRefusals(result, firstPlan.story, execution.pool.commandGuard);

  const work: Task['work'] = async (goOnAlone) => {
    // Starting servers needs the processors, so only a few runs may do that at once. The first try
    // gives this slot back once its servers are up, and a retry waits for a slot of its own.
    using slot = await execution.pool.testbedStarts.take();
    const finishWithoutResult = (): void => taskProgress.finish(undefined);
    if (!isNeeded(cell)) return finishWithoutResult();
    // The servers that `--keep` has left running after the latest try.
    let keptServers: Runtime | undefined;
    const onKept = (servers: Runtime): void => {
      keptServers = servers;
    };
    const run = async (
      plan: typeof firstPlan,
      ofThisTry: Pick<ExecuteOptions, 'seed' | 'slot'>,
    ): Promise<RunResult> => {
      using progress = taskProgress.start(title);
      const result = await execute(plan, {
        ...execution,
        ...ofThisTry,
        ...(trials > 1 && { trial }),
        progress,
        onKept,
      });
      if (!(await forecastConfirmed)) removeRun(result.folder);
      return result;
    };
    const runFirst = (stretch: number): Promise<RunResult> =>
      run(stretch > 1 ? planOf(trialSeed, stretch) : firstPlan, { seed: trialSeed, slot });
    const runAgain = async (tryNumber: number, stretch: number): Promise<RunResult> => {
      // `--keep` keeps only the servers of the last run.
      await keptServers?.[Symbol.asyncDispose]().catch((error: unknown) => say(messageOf(error)));
      keptServers = undefined;
      // The load of other runs may have spoiled the earlier tries, so the last one runs alone.
      const isLastTry = tryNumber > retries;
      if (isLastTry) await goOnAlone();
      const seed = `${trialSeed}-${tryNumber}`;
      return await run(planOf(seed, stretch), { seed });
    };
    // Undefined after an internal error, which `reportingTo` prints instead of throwing it.
    const result = await repeatUntilAnswered(
      (tryNumber, stretch) => (tryNumber === 1 ? runFirst(stretch) : runAgain(tryNumber, stretch)),
      {
        retries,
        stretchAfter: (spoiledTries) =>
          stretchOf(firstPlan.story.workload.ttl, execution.pool.preflightStall, spoiledTries),
        mayRepeat: () => isNeeded(cell) && mayRetry(),
        onRepeat: say,
      },
    ).catch(reportingTo(execution.onInternalError));
    if (!result || !(await isToBeReported(result))) return finishWithoutResult();
    // After retries, the stored result is replaced by a result that combines all tries.
    if (result.tries || result.stretch) writeResult(result);
    if (keptServers) say(keptInWords(keptServers));
    // The progress display shows no verdict for a run that the end of the command has cut short.
    taskProgress.finish(
      execution.signal.aborted && result.failure !== undefined ? undefined : result,
    );
    await onResult(cell, trial, result).catch(reportingTo(execution.onInternalError));
  };
  return { ...schedulingNeeds, work };
};
