/**
 * `redlock-chaos test`, step by step. It tests the user's lock. If the command checks the
 * user's data, by an invariant or by the serial check, it tests the data first. The recovery from
 * failovers is tested beside both. All runs share one scheduler and one time limit, and end in one
 * report.
 */

import type { Source } from '../../model/custom-lock.ts';
import { failureOf, RedlockChaosError, UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { isChosen, isOnlyRecovery } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';
import { nanosToMillis } from '../../model/time.ts';
import { answerOf } from '../../report/answer/answer.ts';
import type { CommandRuns } from '../../report/report.ts';
import { timeNeededIn } from '../../report/terminal/test-progress.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';
import {
  costOfLostWrites,
  NO_TRIALS,
  type TrialCost,
} from '../../workloads/data/search/plan/cost-of-lost-writes.ts';
import { keepsPlaceWhileWaiting } from '../../workloads/recovery/long-outages.ts';
import { openBaseline, withUpdatedBaseline } from '../baseline/use-baseline.ts';
import type { Configuration } from '../configuration/read-configuration.ts';
import { sourcesOf } from '../custom-lock/load-lock.ts';
import { timeLimitOf } from '../hunt/hunt-bed.ts';
import type { RunOutput } from '../output/run-output.ts';
import { withRefusals } from '../run/after-refusals.ts';
import { preflightOfData, type WorkingService } from '../run/data-preflight.ts';
import { learnReplicaObstacles } from '../run/replica-obstacles.ts';
import { type RunAllOptions, removeFolders } from '../run/run-all.ts';
import { CommandContext } from '../run/run-context.ts';
import type { RunFlags } from '../run-flags.ts';
import { concurrencyOf, retriesOf } from '../run-flags.ts';
import { measureLoad } from '../scheduling/machine-load.ts';
import { Scheduler } from '../scheduling/scheduler.ts';
import { StartTurns } from '../scheduling/start-turns.ts';
import { writeEarlierTest } from '../stored-runs/earlier-test.ts';
import { newAnswerId, writeLastAnswer } from '../stored-runs/last-answer.ts';
import { writeLastCommand } from '../stored-runs/last-command.ts';
import {
  beginRecoveryAlone,
  beginRecoveryOfLoop,
  beginRecoveryOfService,
  recoveryOf,
} from './begin-recovery.ts';
import { withChosenSituations } from './choose-situations.ts';
import type { DataTestCoverage } from './choose-test-runs.ts';
import { checkKindsEarly, checkOnly, checkRecoverWithin } from './only.ts';
import { withRecheckedRequests } from './recheck.ts';
import type { TestContext } from './test-context.ts';
import { testData } from './test-data.ts';
import { TestDisplay } from './test-display.ts';
import { type LockTestSettings, testLock } from './test-lock.ts';
import { TestPhases } from './test-phases.ts';
import { TestRecord } from './test-record.ts';
import { TimeLimit } from './time-limit.ts';

/** @throws UsageError unless exactly one program or module is named */
const onlySourceOf = (flags: RunFlags, command: readonly string[]): Source => {
  const [source, ...otherSources] = sourcesOf(flags, command);
  if (!source || otherSources.length > 0) {
    throw new UsageError(
      source ? 'test takes one module at a time' : 'nothing names the program to test',
      {
        hint: source
          ? 'To compare several modules, use `run` in place of `test`.'
          : "Run `npx redlock-chaos init` in your project's folder, or name the program yourself, as in: npx redlock-chaos test --on single -- python worker.py. `test --help` has more examples, and `run` has the built-in locks.",
      },
    );
  }
  return source;
};

const checkRacesOnly = ({ racesOnly, require: required = [] }: RunFlags): void => {
  if (!racesOnly || required.length === 0) return;
  throw new UsageError(`--require ${required.join()} needs faults, and --races-only tries none`, {
    hint: 'Leave out one of them. If --require is in redlock-chaos.yaml, move it to the command of your full test.',
  });
};

interface TestAllOptions extends RunAllOptions {
  /** The options without those of the configuration file, which `--recheck` will need. Default: all. */
  readonly commandLine?: Configuration;
}

/**
 * @param command the user's program, which is everything after `--`
 * @returns the exit code
 */
export const testAll = async (
  givenFlags: RunFlags,
  scenarios: readonly Scenario[],
  command: readonly string[],
  options: TestAllOptions,
): Promise<number> => {
  const flags = withChosenSituations(givenFlags, scenarios);
  const retries = retriesOf(flags);
  const concurrencyFor = concurrencyOf(flags);
  const timeLimit = timeLimitOf(flags);
  const source = withRecheckedRequests(onlySourceOf(flags, command), flags.rechecked);
  checkRacesOnly(flags);
  checkOnly(flags);
  checkRecoverWithin(flags);
  checkKindsEarly(source, flags);
  const baseline = openBaseline(flags);
  // Every other command would otherwise load this code and its parsers.
  const { checkClient } = await import('../client-check/check-client.ts');
  const clientWarnings = await checkClient(flags, flags.allowServer ?? []);
  await using context = new CommandContext(flags, { isBrief: !flags.verbose });
  const { progress, signal, pool } = context;
  for (const warning of clientWarnings) context.say(warning);
  const output = await options.outputOf(flags, {
    trials: 1,
    isCustomLock: true,
    aside: (write) => progress.aside(write),
  });
  using deadline = new TimeLimit(timeLimit, () => nanosToMillis(context.clock.now()), signal);
  deadline.signal.addEventListener('abort', () => {
    if (signal.aborted || progress.longWait === undefined) return;
    context.say(
      `The time of --for ran out (${progress.longWait}). Raise --for, which includes the time that --setup-timeout and --start-timeout allow.`,
    );
  });
  const record = new TestRecord(flags, context, timeLimit, baseline);
  const scheduler = new Scheduler(
    // Until a first run has shown where the servers run, the lower limits of Docker apply.
    concurrencyFor(flags.infra === 'local' ? 'local' : 'docker'),
    async (measurementSignal) => {
      const load = await measureLoad(measurementSignal);
      // While runs queue to start their servers, admit no more scenarios. They would only wait, and
      // fill the scheduler's places, which the runs of the sweep need next.
      return pool.testbedStarts.hasQueue ? 'busy' : load;
    },
  );
  const phases = new TestPhases(deadline.elapsed);
  const display = new TestDisplay(context, record, {
    limit: timeLimit,
    signal: deadline.signal,
    phases,
  });
  // The time that the remaining work needs is estimated right at the deadline, because that work is
  // dropped a moment later.
  deadline.signal.addEventListener('abort', () =>
    record.setTimes(phases.timeSpent, timeNeededIn(display.state)),
  );
  if (flags.racesOnly) display.leaveOut('faults', 'scenarios', 'queries');
  const startTurns = new StartTurns(deadline.signal);
  const test = { context, scheduler, startTurns, record, display, phases };
  try {
    using _ = display.show();
    await learnReplicaObstacles(source, context, deadline.signal);
    await using recovery = recoveryOf(source, test, deadline.signal);
    if (isOnlyRecovery(flags.only)) await beginRecoveryAlone(source, recovery, test, deadline);
    else await testDataAndLock({ source, scenarios, retries, recovery }, deadline, test);
    await recovery.finished();
    checkLockIsSupported(test);
  } catch (thrown) {
    const error = withRefusals(thrown, context.commandGuard);
    const isOutOfTime = deadline.signal.aborted && !signal.aborted;
    if (error instanceof StoppedWorkError) {
      // A preflight has already found a failure. That is the test's result, and no error.
      record.endWithPreflight(error.result);
    } else if (!isOutOfTime) {
      const concluded = record.conclude(isOutOfTime);
      remember({ ...concluded, ...failureOf(error) }, test, { command, options });
      await output.failed(concluded, error);
      throw error;
    }
  }
  return await conclude(test, {
    command,
    output,
    options,
    hasDeadlinePassed: deadline.signal.aborted,
  });
};

/** @throws UsageError in place of advice on bugs, if Redis has refused a command of the lock */
const checkLockIsSupported = ({ context, record }: TestContext): void => {
  const { commandSupport } = context.pool;
  if (record.failingBugs.size === 0 || !commandSupport.isLockRefused) return;
  throw commandSupport.explain(
    new UsageError(`the test failed with ${list([...record.failingBugs])}`),
  );
};

const testDataAndLock = async (
  settings: Omit<LockTestSettings, 'data' | 'signal'>,
  { signal, stop }: TimeLimit,
  test: TestContext,
): Promise<void> => {
  const { source, recovery } = settings;
  const testTheLock = (lockSignal: AbortSignal, data: DataTestCoverage = {}): Promise<void> =>
    testLock({ ...settings, data, signal: lockSignal }, test);
  const { promise: restOfTest, resolve: endRestOfTest } = Promise.withResolvers<void>();
  const { promise: trialCost, resolve: setTrialCost } = Promise.withResolvers<TrialCost>();
  const beginRecovery = (working: WorkingService): void => {
    test.startTurns.measured(working.startCost);
    beginRecoveryOfService(working, recovery, test.context.flags, { restOfTest, trialCost });
  };
  // Costly starts take turns, so they leave the first run a processor. Cheap ones come all at once.
  const onStarted = (working: WorkingService): void => {
    test.startTurns.measured(working.startCost);
    if (test.startTurns.areCostly) beginRecovery(working);
  };
  // Nothing else has begun, so the preflight bypasses the scheduler.
  await using data = await preflightOfData(source, test.context, signal, {
    stopClock: stop,
    // With `--jobs`, the first run may need the only place.
    ...(!keepsPlaceWhileWaiting(test.context.flags) && {
      onStarted,
      onSlowLearning: beginRecovery,
    }),
  });
  if (!data) {
    test.display.leaveOut('races', 'faults');
    return await testTheLock(signal);
  }
  beginRecovery(data);
  const losesWrites = isChosen('failover', test.context.flags.only);
  setTrialCost(losesWrites ? costOfLostWrites(data.profile, data.service) : NO_TRIALS);
  // `testData` decides whether the lock is worth testing too.
  await testData(data, { testLock: testTheLock, signal }, test).finally(endRestOfTest);
  if (!signal.aborted) await beginRecoveryOfLoop(data.service, recovery, test, signal);
};

interface Conclusion {
  readonly command: readonly string[];
  readonly output: RunOutput;
  readonly options: TestAllOptions;
  readonly hasDeadlinePassed: boolean;
}

const remember = (
  report: CommandRuns,
  { context: { flags, record, say } }: TestContext,
  { command, options }: Pick<Conclusion, 'command' | 'options'>,
): void => {
  if (options.isRemembered) writeLastCommand(command, flags, { seed: record.seed, ...report, say });
  writeLastAnswer(report, say);
};

/** Writes the reports, and removes the unwanted run folders. Resolves to the exit code. */
const conclude = async (
  test: TestContext,
  { command, output, options, hasDeadlinePassed }: Conclusion,
): Promise<number> => {
  const { context, record } = test;
  const { flags, say, signal } = context;
  // Set if the command was stopped by a signal such as Ctrl-C, or by an internal error.
  const stopError = signal.reason instanceof RedlockChaosError ? signal.reason : undefined;
  record.refusedCommands = context.pool.commandSupport.warning;
  record.changedFiles = await context.commandGuard.closeCopy();
  const concluded = {
    ...record.conclude(hasDeadlinePassed && !stopError),
    answerId: newAnswerId(),
  };
  const report = stopError
    ? { ...concluded, ...failureOf(stopError) }
    : withUpdatedBaseline(concluded, flags, context);
  remember(report, test, { command, options });
  writeEarlierTest(report.test, options.commandLine ?? { flags, command }, say);
  const [exitCodeOfUnwrittenReport] = await output.finish(report);
  if (!stopError && report.failure !== undefined) say(`Failed: ${report.failure}`);
  if (flags.folders === 'failed') removeFolders(report);
  return stopError?.exitCode ?? exitCodeOfUnwrittenReport ?? answerOf(report).exitCode;
};
