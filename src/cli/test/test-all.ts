/**
 * `redlock-chaos test`, step by step: one preflight, then the scenarios and the sweep side by side,
 * and one report.
 */

import type { CustomLock } from '../../model/custom-lock.ts';
import { EXIT, RedlockChaosError, UsageError } from '../../model/errors.ts';
import type { Scenario } from '../../model/scenario.ts';
import { scorecardOf } from '../../report/scorecard/scorecard.ts';
import { withDeadline } from '../../run/conductor/run-deadline.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';
import { waitsForLongLease } from '../../workloads/lock/planning/lease-time.ts';
import { sourcesOf } from '../custom-lock/load-lock.ts';
import { timeLimitOf } from '../hunt/hunt-bed.ts';
import { outputOf } from '../output/run-output.ts';
import { preflightOf } from '../run/choose-runs.ts';
import { preflightOfData } from '../run/data-preflight.ts';
import { prepareRuns } from '../run/prepare-runs.ts';
import { type RunAllOptions, removeFolders } from '../run/run-all.ts';
import { CommandContext } from '../run/run-context.ts';
import { concurrencyOf, retriesOf } from '../run-flags.ts';
import { chooseScenarios } from '../selection/choose-scenarios.ts';
import { writeLastCommand } from '../stored-runs/last-command.ts';
import type { TestFlags } from '../test-options.ts';
import { chooseTestRuns, type DataShare } from './choose-test-runs.ts';
import { type Start, withHeadStart } from './head-start.ts';
import { makeTestRuns } from './make-test-runs.ts';
import { testData } from './test-data.ts';
import { TestRecord } from './test-record.ts';

/** `command`: the program of the lock. Resolves to the exit code. */
export const testAll = async (
  flags: TestFlags,
  scenarios: readonly Scenario[],
  command: readonly string[],
  options: RunAllOptions = { outputOf, isRemembered: true },
): Promise<number> => {
  const retries = retriesOf(flags);
  const jobsIn = concurrencyOf(flags);
  const timeLimit = timeLimitOf(flags);
  const [source, ...others] = sourcesOf(flags, command);
  if (!source || others.length > 0) {
    throw new UsageError('test: name one lock of your own', {
      hint: 'Such as --on single -- python worker.py, or --lock ./lock.mjs. `run` has the built-in locks, and compares modules.',
    });
  }
  await using context = new CommandContext(flags, { isBrief: !flags.verbose });
  const { progress, say, signal } = context;
  const output = await options.outputOf(flags, {
    trials: 1,
    isCustomLock: true,
    aside: (write) => progress.aside(write),
  });
  using deadline = withDeadline(timeLimit, signal);
  const record = new TestRecord(flags, context);
  const runFor = async (
    customLock: CustomLock,
    data: DataShare,
    { signal, counts }: Start,
  ): Promise<void> => {
    const forgetPlan = context.record.beforePlan();
    try {
      const { lock, selection } = await chooseTestRuns(
        customLock,
        scenarios,
        context,
        signal,
        data,
      );
      const sayLater = (line: string): void => void counts.then((does) => does && say(line));
      const prepared = await prepareRuns(selection, {
        flags,
        record: context.record,
        signal: context.signal,
        say: sayLater,
      });
      const jobs = jobsIn(
        prepared.deployment.mode,
        prepared.cells.filter(({ plan }) => waitsForLongLease(plan)).length,
      );
      await makeTestRuns(prepared, { lock, jobs, retries, record, signal, counts }, context);
    } finally {
      if (!(await counts)) forgetPlan();
    }
  };
  const testLock = async (signal: AbortSignal, data: DataShare = {}): Promise<void> => {
    const chosen = await chooseScenarios({ ...flags, hasCustomLock: true }, scenarios);
    await withHeadStart<CustomLock>(
      // One job at a time leaves no room beside the preflight.
      (onForecast) =>
        preflightOf(
          source,
          chosen.scenarios,
          context,
          signal,
          flags.jobs === 1 ? undefined : onForecast,
        ),
      (lock, start) =>
        runFor(lock, data, { ...start, signal: AbortSignal.any([signal, start.signal]) }),
    );
  };
  try {
    const data = await preflightOfData(source, context, deadline.signal);
    await (data
      ? testData(data, { record, testLock, signal: deadline.signal }, context)
      : testLock(deadline.signal));
  } catch (error) {
    const isOutOfTime = deadline.signal.aborted && !signal.aborted;
    if (error instanceof StoppedWorkError) {
      record.endWithPreflight(error.result);
    } else if (!isOutOfTime) {
      await output.failed(record.conclude(false), error);
      throw error;
    }
  }

  const stopped = signal.reason instanceof RedlockChaosError ? signal.reason : undefined;
  const made = {
    ...record.conclude(deadline.signal.aborted && !stopped),
    ...(stopped && { failure: stopped.message }),
  };
  if (options.isRemembered) {
    writeLastCommand(command, flags, { seed: context.record.seed, ...made, say });
  }
  const [unwritten] = await output.finish(made);
  if (!stopped && made.failure !== undefined) say(`Failed: ${made.failure}`);
  if (flags.folders === 'failed') removeFolders(made.runs);
  return stopped?.exitCode ?? unwritten ?? scorecardOf(made).test?.exitCode ?? EXIT.infrastructure;
};
