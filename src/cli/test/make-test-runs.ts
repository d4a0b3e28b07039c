/**
 * Runs the two parts of a lock's test side by side, so that each uses the time in which the other
 * waits. The scenarios are named plans of faults from the catalogue. The sweep tries each fault at
 * each request of the lock.
 */

import { applicationOf } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import type { OnInternalError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { plural } from '../../model/phrases.ts';
import { faultsOf } from '../../model/scenario.ts';
import { BatchProgress } from '../../report/terminal/batch-progress.ts';
import { roughly } from '../../report/terminal/time-left.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { huntProfileOf } from '../../workloads/lock/hunt/profile.ts';
import { NOTHING_TRIED } from '../../workloads/lock/hunt/tally.ts';
import { Sweep, type SweepProgress } from '../../workloads/lock/sweep/sweep.ts';
import type { PreparedRuns } from '../run/prepare-runs.ts';
import { type TrialOptions, trialTask } from '../run/run-trial.ts';
import type { Start } from './head-start.ts';
import type { TestContext } from './test-context.ts';
import { whyNoSweep } from './why-no-sweep.ts';

/** Its `signal` also aborts at the time limit. */
interface TestSettings extends Start {
  readonly lock: LockDefinition;
  /** How often a scenario's run that proved nothing is repeated. */
  readonly retries: number;
}

/** The total shrinks with each fault that fits no request, so the progress line counts down. */
const progressInWords = ({ begun, trials, timeLeft }: SweepProgress): string =>
  begun < trials
    ? `up to ${plural(trials - begun, 'more fault')}, about ${roughly(timeLeft)} left`
    : 'waiting for its last faults';

/** @throws the first error, once both parts have cleaned up */
export const makeTestRuns = async (
  { cells, compose, deployment }: PreparedRuns,
  { lock, retries, forecastConfirmed, report, ...settings }: TestSettings,
  { context, scheduler, record }: TestContext,
): Promise<void> => {
  const { flags, clock, progress, pool } = context;
  const onInternalError: OnInternalError = (error) =>
    void report(() => context.onInternalError(error));
  const failure = new AbortController();
  const signal = AbortSignal.any([settings.signal, record.signal, failure.signal]);
  const execution = { compose, deployment, environment: flags.env ?? {}, pool, onInternalError };
  using batch = new BatchProgress(progress, { outcomeOf: record.outcomeOf, knowsTimeLeft: false });

  const sweep = async (): Promise<void> => {
    const reason = whyNoSweep(lock, flags);
    if (reason !== undefined) return report(() => record.skipSweep(reason));
    const profile = {
      ...huntProfileOf(lock, flags.ttl),
      lacksTakeover: applicationOf(lock.customLock?.traits)?.takeover === null,
    };
    using runner = new StoryRunner(
      { workload: workloadOf(lock), topology: profile.topology },
      execution,
    );
    using line = progress.ofRun('delays and errors');
    await new Sweep({
      runner,
      profile,
      signal,
      clock,
      onInternalError,
      admit: scheduler.admit,
      doing: line.doing,
      seed: cells[0]?.seed ?? '',
      shard: flags.shard,
      lockOptions: flags.lockOption,
      mayUseOneRedis: true,
      stages: ['single'],
      ignored: [],
      proved: record.bugs,
      accepted: record.rules.ignored,
      tally: NOTHING_TRIED,
      onProgress: (state) => line.doing(progressInWords(state)),
      onTally: (tally) => void report(() => record.setSweep(tally)),
      onFind: (find) =>
        report(() => {
          runner.keep(find.result);
          record.addFind(find);
        }),
    }).run();
  };

  const options: TrialOptions = {
    execution: { ...execution, keep: 'never', signal },
    trials: 1,
    retries,
    namesLock: false,
    batch,
    say: (line) => void report(() => progress.detail(line)),
    forecastConfirmed,
    isNeeded: () => !signal.aborted,
    hasTime: () => !signal.aborted,
    onResult: async (cell, _, result) => record.addRun(cell, result, signal.aborted),
  };
  const expected = report(() => record.expect(cells));
  // Stories that inject no fault of their own find most bugs: plain work, long work, and trials.
  const tasks = cells.map((cell) => ({
    ...trialTask(cell, 1, options),
    isUrgent: faultsOf(cell.plan.story).length === 0,
  }));
  // Every trial waits for the sweep's first run, so that starts before the scenarios.
  const parts = [expected, sweep(), pause(0).then(() => scheduler.runAll(tasks, failure))];
  await Promise.all(parts.map((part) => part.catch((error: unknown) => failure.abort(error))));
  failure.signal.throwIfAborted();
};
