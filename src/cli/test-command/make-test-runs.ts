/**
 * Runs the scenarios and the sweep of a lock side by side, so that each uses the time in which the
 * other waits. The runs may start on a forecast, so all output goes through `report`.
 */

import { applicationOf } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import type { OnInternalError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { SILENT } from '../../model/run-progress.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { huntProfileOf } from '../../workloads/lock/hunt/profile.ts';
import { NOTHING_TRIED } from '../../workloads/lock/hunt/tally.ts';
import { Sweep } from '../../workloads/lock/sweep/sweep.ts';
import type { PreparedRuns } from '../run/prepare-runs.ts';
import { type TrialOptions, trialTask } from '../run/run-trial.ts';
import type { Start } from './head-start.ts';
import type { TestContext } from './test-context.ts';
import { urgencyOf } from './urgency.ts';
import { whyNoSweep } from './why-no-sweep.ts';

/** Repetitions of a scenario are numbered from 1, and `test` makes only one. */
const ONLY_REPETITION = 1;

/** Its `signal` also aborts at the time limit. */
interface TestSettings extends Start {
  readonly lock: LockDefinition;
  /** How often a scenario's run that proved nothing is repeated. */
  readonly retries: number;
}

/** @throws the first error, once the scenarios and the sweep have cleaned up */
export const makeTestRuns = async (
  { cells, compose, deployment }: PreparedRuns,
  { lock, retries, forecastConfirmed, report, ...settings }: TestSettings,
  { context, scheduler, record, display }: TestContext,
): Promise<void> => {
  const { flags, clock, progress, pool } = context;
  const onInternalError: OnInternalError = (error) =>
    void report(() => context.onInternalError(error));
  const failure = new AbortController();
  // `failure` aborts when a scenario or the sweep throws.
  const signal = AbortSignal.any([settings.signal, failure.signal]);
  const execution = {
    compose,
    deployment,
    environment: flags.env ?? {},
    pool,
    onInternalError,
    knownBugs: record.failingBugs,
  };

  const runSweep = async (): Promise<void> => {
    const reason = whyNoSweep(lock, flags);
    if (reason !== undefined) {
      display.leaveOut('queries');
      return report(() => record.skipSweep(reason));
    }
    const profile = {
      ...huntProfileOf(lock, flags.ttl),
      lacksTakeover: applicationOf(lock.customLock?.traits)?.takeover.kind === 'never',
    };
    using runner = new StoryRunner(
      { workload: workloadOf(lock), topology: profile.topology },
      execution,
    );
    const sweep = new Sweep({
      runner,
      profile,
      signal,
      clock,
      onInternalError,
      admit: scheduler.admit,
      preflightStall: pool.preflightStall,
      // The display has a row for the sweep, which says how far it is.
      doing: SILENT.doing,
      seed: cells[0]?.seed ?? '',
      shard: flags.shard,
      lockOptions: flags.lockOption,
      // One Redis may stand in for Sentinel, if the lock works there.
      mayUseOneRedis: true,
      // One fault at a time, and no pairs of faults.
      stages: ['single'],
      // The sweep hides no bug. The bugs of `--ignore` are `accepted`: reported, but failing
      // nothing.
      ignored: [],
      accepted: record.knownBugs,
      proved: record.bugs,
      needsProof: (bug, situation) => record.needsProof(bug, situation),
      tally: NOTHING_TRIED,
      onTally: (tally) => void report(() => record.setSweep(tally)),
      onNoQueries: (why) => void report(() => record.skipSweep(why)),
      // The runner would otherwise remove the folder of this run.
      onFind: (find) =>
        report(() => {
          runner.keep(find.result);
          record.addFind(find);
        }),
    });
    let hasEnded = false;
    display.follow('queries', () => {
      const work = sweep.progress.map(({ usual, state }) => ({ usual, state, situations: [] }));
      return { work, isPlanned: !display.isGivenUp(signal) && (hasEnded || work.length > 0) };
    });
    await sweep.run();
    hasEnded = true;
  };

  const addScenario = display.planScenarios(signal);
  const scenarioOptions: TrialOptions = {
    execution: { ...execution, keep: 'never', signal },
    trials: 1,
    retries,
    namesLock: false,
    addToProgress: ({ usual }, { plan }) => addScenario(plan, usual),
    say: (line) => void report(() => progress.detail(line)),
    forecastConfirmed,
    isNeeded: () => !signal.aborted,
    mayRetry: () => !signal.aborted,
    onResult: async (cell, _, result) => record.addRun(cell, result, signal.aborted),
  };
  const planRecorded = report(() => record.expect(cells));
  const tasks = cells.map((cell) => ({
    ...trialTask(cell, ONLY_REPETITION, scenarioOptions),
    urgency: urgencyOf(cell.plan),
  }));
  // All trials of the sweep wait for its first run. The pause lets that run reach the scheduler
  // before the scenarios do.
  const activities = [
    planRecorded,
    runSweep(),
    pause(0).then(() => scheduler.runAll(tasks, failure)),
  ];
  await Promise.all(
    activities.map((activity) => activity.catch((error: unknown) => failure.abort(error))),
  );
  failure.signal.throwIfAborted();
};
