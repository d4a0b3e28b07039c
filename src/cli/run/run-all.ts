/**
 * `redlock-chaos run`, step by step. It chooses the runs, checks that they can be made here, makes
 * them, and writes the reports.
 */

import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { serviceOptionsOf } from '../../model/custom-lock.ts';
import { failureOf, type RedlockChaosError } from '../../model/errors.ts';
import { refusalsInAnswer } from '../../model/refused-addresses.ts';
import type { Scenario } from '../../model/scenario.ts';
import { checksData } from '../../model/service.ts';
import { answerOf, runsWithProblems } from '../../report/answer/answer.ts';
import type { CommandRuns } from '../../report/report.ts';
import { removeRun } from '../../testbed/privacy/private-folders.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';
import { waitsForLongLease } from '../../workloads/lock/planning/lease-time.ts';
import { openBaseline, withUpdatedBaseline } from '../baseline/use-baseline.ts';
import { sourcesOf } from '../custom-lock/load-lock.ts';
import { outputOf, type RunOutput } from '../output/run-output.ts';
import { unusedLoadsNotice } from '../requests/unused-requests.ts';
import { concurrencyOf, type RunFlags, retriesOf, trialsOf } from '../run-flags.ts';
import { occasionalAmong } from '../selection/selection.ts';
import { fatalError, pairOf } from '../selection/unfit-pairs.ts';
import { earlierRuns } from '../selection/within-budget.ts';
import { forgetLastAnswer, newAnswerId, writeLastAnswer } from '../stored-runs/last-answer.ts';
import { writeLastCommand } from '../stored-runs/last-command.ts';
import { markUnfinished } from '../stored-runs/unfinished-command.ts';
import { withRefusals } from './after-refusals.ts';
import { chooseRuns } from './choose-runs.ts';
import { makeRuns } from './make-runs.ts';
import { prepareRuns } from './prepare-runs.ts';
import { CommandContext } from './run-context.ts';
import { unmeasuredLimits } from './unmeasured-limits.ts';

export interface RunAllOptions {
  readonly outputOf: typeof outputOf;
  /** Whether `--last-failed`, and `check` without a folder, mean these runs from now on. */
  readonly isRemembered: boolean;
}

/** `command`: the program of a custom lock, which is everything after `--`. */
export const runAll = async (
  flags: RunFlags,
  scenarios: readonly Scenario[],
  command: readonly string[],
  options: RunAllOptions = { outputOf, isRemembered: true },
): Promise<void> => {
  const trials = trialsOf(flags);
  const retries = retriesOf(flags);
  const concurrencyFor = concurrencyOf(flags);
  const sources = sourcesOf(flags, command);
  const earlier = await earlierRuns(flags);
  // A repeat gets this far only if it has something to run.
  if (options.isRemembered) markUnfinished();
  if (options.isRemembered && flags.replay === undefined) forgetLastAnswer();
  await using context = new CommandContext(flags);
  const { progress, say, signal, record } = context;
  // The notice says that only the last `--load` is used. For a service whose data is not checked,
  // the preflight of its lock prints it instead.
  for (const service of sources.map(serviceOptionsOf).filter(checksData)) {
    const notice = unusedLoadsNotice(service);
    if (notice !== undefined) say(notice);
  }
  const baseline = openBaseline(flags);
  const output = await options.outputOf(flags, {
    trials,
    isCustomLock: sources.length > 0,
    aside: (write) => progress.aside(write),
  });
  const answerId = newAnswerId();
  let occasional: string[] = [];
  const resultsAfter = (endingError: unknown): CommandRuns => {
    const { runs, shard } = record.runs;
    return {
      ...record.runs,
      ...(endingError !== undefined && failureOf(endingError)),
      ...(flags.replay !== undefined && { isReplay: true }),
      ...(options.isRemembered && { answerId }),
      baseline,
      occasional,
      // With `--shard`, another part may measure what this one could not.
      unmeasured: shard ? [] : unmeasuredLimits(flags.threshold ?? [], runs),
    };
  };
  const remember = (results: CommandRuns): void => {
    if (!options.isRemembered) return;
    writeLastCommand(command, flags, { seed: record.seed, ...results, say });
    writeLastAnswer(results, say);
  };
  let unfitError: RedlockChaosError | undefined;
  try {
    const selection = await chooseRuns(scenarios, sources, context);
    const prepared = await prepareRuns(selection, context);
    occasional = occasionalAmong(prepared.cells);
    // Runs that mostly wait for a lease to expire need no processor, so more may go on at once.
    const waitingRuns = prepared.cells.filter(({ plan }) => waitsForLongLease(plan)).length;
    const jobs = concurrencyFor(prepared.deployment.mode, waitingRuns);
    const unfit = await makeRuns(prepared, { trials, retries, jobs, earlier }, output, context);
    // Some pairs prove unfit only while they run. That is an error if they may not be skipped, for
    // example because the user asked for exactly that pair.
    unfitError = fatalError(selection.maySkip, prepared.cells.map(pairOf), unfit);
    // If other runs were made, their results are reported first.
    if (unfitError && record.runs.runs.length === 0 && !signal.aborted) throw unfitError;
  } catch (thrown) {
    const error = withRefusals(thrown, context.commandGuard);
    // A StoppedWorkError means that the application has failed in its first run, without any fault.
    // That run is reported as the command's only run.
    if (!(error instanceof StoppedWorkError)) {
      remember(resultsAfter(error));
      await output.failed(resultsAfter(error), error);
      throw error;
    }
    record.add(error.result, 0);
    await output.ran(error.result, { isOnlyCell: true });
  }
  // The command may have been stopped between two runs, or before the first.
  const results = withUpdatedBaseline(resultsAfter(signal.reason ?? unfitError), flags, context);
  remember(results);
  process.exitCode = await conclude(results, output, context);
};

/** `--folders failed`: removes the folders of the runs that passed. */
export const removeFolders = (results: CommandRuns): void => {
  const failed = runsWithProblems(results);
  for (const { folder, tries = [] } of results.runs.filter((run) => !failed.includes(run))) {
    for (const path of [folder, ...tries.map((earlier) => earlier.folder)]) {
      removeRun(path);
    }
  }
};

/** Writes the reports, and removes the unwanted run folders. Resolves to the exit code. */
const conclude = async (
  results: CommandRuns,
  output: RunOutput,
  { flags, say, signal, pool }: CommandContext,
): Promise<number> => {
  const reportExitCodes = await output.finish(results);
  const { warning } = pool.commandSupport;
  if (warning !== undefined) say(warning);
  for (const line of refusalsInAnswer(pool.commandGuard.refusals.all)) say(line);
  const { failure } = results;
  if (failure !== undefined && !signal.aborted) say(`Failed: ${failure}`);
  if (flags.folders === 'failed') removeFolders(results);
  return combineExitCodes([answerOf(results).exitCode, ...reportExitCodes]);
};
