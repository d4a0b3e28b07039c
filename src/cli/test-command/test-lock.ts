/**
 * The part of `test` that tests the lock. After the preflight, the scenarios that fit are chosen,
 * and run beside the sweep. They begin on the preflight's forecast, if it makes one. The recovery
 * waits for the preflight's result, since its runs cannot be taken back.
 */

import type { CustomLock, Source } from '../../model/custom-lock.ts';
import type { Scenario } from '../../model/scenario.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { NEEDS_FREE_LOCK } from '../../workloads/lock/planning/kept-lock.ts';
import { waitsForLongLease } from '../../workloads/lock/planning/lease-time.ts';
import type { RecoveryTest } from '../../workloads/recovery/test-recovery.ts';
import { preflightOf } from '../run/choose-runs.ts';
import { prepareRuns } from '../run/prepare-runs.ts';
import { concurrencyOf } from '../run-flags.ts';
import { chooseScenarios } from '../selection/choose-scenarios.ts';
import { chooseTestRuns, type DataTestCoverage } from './choose-test-runs.ts';
import { type Start, withHeadStart } from './head-start.ts';
import { makeTestRuns } from './make-test-runs.ts';
import type { TestContext } from './test-context.ts';

export interface LockTestSettings {
  readonly recovery: RecoveryTest;
  readonly source: Source;
  readonly scenarios: readonly Scenario[];
  /** How often a run that proved nothing is repeated. */
  readonly retries: number;
  /** What the test of the user's data has learned or already covers. Empty without such a test. */
  readonly data: DataTestCoverage;
  /** Also aborts at the time limit. */
  readonly signal: AbortSignal;
}

const workloadOfLock = (lock: CustomLock) => workloadOf(customLockDefinition(lock));

export const testLock = async (settings: LockTestSettings, test: TestContext): Promise<void> => {
  const { source, scenarios, recovery, signal } = settings;
  const { context, scheduler } = test;
  const { flags } = context;
  const chosen = await chooseScenarios({ ...flags, hasCustomLock: true }, scenarios);
  await withHeadStart<CustomLock>(
    async (onForecast) => {
      using _ = await scheduler.admit();
      signal.throwIfAborted();
      // One job at a time leaves no room beside the preflight.
      const forecastListener = flags.jobs === 1 ? undefined : onForecast;
      const lock = await preflightOf(source, chosen.scenarios, context, signal, forecastListener);
      if (lock.traits.keepsLock) recovery.leaveOut(lock.on, NEEDS_FREE_LOCK, 'unsupported');
      if (flags.infra !== 'external') recovery.begin(workloadOfLock(lock), lock.on);
      return lock;
    },
    (lock, start) =>
      runAfterPreflight(
        lock,
        settings,
        { ...start, signal: AbortSignal.any([signal, start.signal]) },
        test,
      ),
  );
};

/** `customLock` may be only a forecast of the preflight. If it is wrong, this leaves no trace. */
const runAfterPreflight = async (
  customLock: CustomLock,
  { scenarios, retries, data, recovery }: LockTestSettings,
  start: Start,
  test: TestContext,
): Promise<void> => {
  const { context, scheduler } = test;
  const { flags, record, say } = context;
  const forgetPlan = record.beforePlan();
  try {
    const { lock, selection } = await chooseTestRuns(
      customLock,
      scenarios,
      test,
      start.signal,
      data,
    );
    const prepared = await prepareRuns(selection, {
      flags,
      record,
      signal: context.signal,
      say: (line) => void start.report(() => say(line)),
    });
    // Runs that mostly wait for a lease to end leave the machine idle, so more runs may go on at
    // once.
    const longWaits = prepared.cells.filter(({ plan }) => waitsForLongLease(plan)).length;
    scheduler.setLimits(concurrencyOf(flags)(prepared.deployment.mode, longWaits));
    await makeTestRuns(prepared, { ...start, lock, retries }, test);
    // Servers that the user runs need consent first, and are used by one run at a time, so there
    // the recovery comes last. Their preflight makes no forecast.
    if (flags.infra === 'external') {
      const { deployment } = prepared;
      recovery.begin(workloadOfLock(customLock), customLock.on, { deployment });
    }
  } finally {
    if (!(await start.forecastConfirmed)) forgetPlan();
  }
};
