/**
 * `redlock-chaos run`, step by step. It chooses the runs, checks that they can be made here, makes
 * them, and writes the reports.
 */

import { rmSync } from 'node:fs';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { serviceOptionsOf } from '../../model/custom-lock.ts';
import { EXIT, failureOf, RedlockChaosError } from '../../model/errors.ts';
import { refusalsInAnswer } from '../../model/refused-addresses.ts';
import type { Scenario } from '../../model/scenario.ts';
import { checksData } from '../../model/service.ts';
import type { RunResult } from '../../model/verdict.ts';
import { testStatusOf } from '../../report/outcome/test-status.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';
import { waitsForLongLease } from '../../workloads/lock/planning/lease-time.ts';
import { type Baseline, openBaseline } from '../baseline/known-outcomes.ts';
import { sourcesOf } from '../custom-lock/load-lock.ts';
import { type CommandRuns, outputOf, type RunOutput } from '../output/run-output.ts';
import { unusedLoadsNotice } from '../requests/unused-requests.ts';
import { concurrencyOf, type RunFlags, retriesOf, trialsOf } from '../run-flags.ts';
import { fatalError, pairOf } from '../selection/unfit-pairs.ts';
import { earlierRuns } from '../selection/within-budget.ts';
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
  await using context = new CommandContext(flags);
  const { clock, progress, say, signal, record } = context;
  // The notice says that only the last `--load` is used. For a service whose data is not checked,
  // the preflight of its lock prints it instead.
  for (const service of sources.map(serviceOptionsOf).filter(checksData)) {
    const notice = unusedLoadsNotice(service);
    if (notice !== undefined) say(notice);
  }
  const baseline = openBaseline(flags, scenarios, clock);
  const output = await options.outputOf(flags, {
    trials,
    isCustomLock: sources.length > 0,
    aside: (write) => progress.aside(write),
  });
  const remember = (endingError: unknown): void => {
    if (!options.isRemembered) return;
    const ending = endingError === undefined ? {} : failureOf(endingError);
    writeLastCommand(command, flags, { seed: record.seed, ...record.runs, ...ending, say });
  };
  let unfitError: RedlockChaosError | undefined;
  try {
    const selection = await chooseRuns(scenarios, sources, context);
    const prepared = await prepareRuns(
      { ...selection, cells: baseline.applyTo(selection.cells) },
      context,
    );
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
      remember(error);
      await output.failed(record.runs, error);
      throw error;
    }
    record.add(error.result, 0);
    await output.ran(error.result, { isOnlyCell: true });
  }
  remember(signal.reason ?? unfitError);
  process.exitCode = await conclude(baseline, output, context, unfitError);
};

/** `--folders failed`: removes the folders of the runs that passed. */
export const removeFolders = (runs: readonly RunResult[]): void => {
  for (const { folder, tries = [] } of runs.filter((run) => testStatusOf(run) === 'passed')) {
    for (const path of [folder, ...tries.map((earlier) => earlier.folder)]) {
      rmSync(path, { recursive: true, force: true });
    }
  }
};

/** The exit codes of a command that was not stopped: by the baseline, and by `--threshold`. */
const exitCodesOfFinished = (
  commandRuns: CommandRuns,
  baseline: Baseline,
  { threshold = [] }: RunFlags,
  say: (line: string) => void,
): number[] => [
  ...baseline.exitCodes(commandRuns, say),
  // With `--shard`, another part may measure what this one could not.
  ...(commandRuns.shard ? [] : unmeasuredLimits(threshold, commandRuns.runs, say)),
];

/**
 * Writes the reports, and then removes the unwanted run folders. Resolves to the command's exit
 * code.
 */
const conclude = async (
  baseline: Baseline,
  output: RunOutput,
  { flags, say, signal, record, pool }: CommandContext,
  unfitError: RedlockChaosError | undefined,
): Promise<number> => {
  const commandRuns = record.runs;
  const { runs } = commandRuns;
  // The command may have been stopped between two runs, or before the first.
  const stopped = signal.reason instanceof RedlockChaosError ? signal.reason : undefined;
  const codes = stopped
    ? runs.map(({ exitCode }) => exitCode)
    : exitCodesOfFinished(commandRuns, baseline, flags, say);
  const endingError = stopped ?? unfitError;
  if (endingError) codes.push(endingError.exitCode);
  // `commandRuns.failure` is an internal error of redlock-chaos, which has spoiled some run.
  if (commandRuns.failure !== undefined) codes.push(EXIT.infrastructure);
  const reportExitCodes = await output.finish({
    ...commandRuns,
    ...(endingError && failureOf(endingError)),
  });
  const { warning } = pool.commandSupport;
  if (warning !== undefined) say(warning);
  for (const line of refusalsInAnswer(pool.commandGuard.refusals.all)) say(line);
  if (unfitError) say(unfitError.sentence);
  if (commandRuns.failure !== undefined) say(`Failed: ${commandRuns.failure}`);
  if (flags.folders === 'failed') removeFolders(runs);
  // `codes` is empty only if no run was made.
  const exitCode =
    codes.length === 0 ? EXIT.usage : combineExitCodes([...codes, ...reportExitCodes]);
  if (!stopped) {
    for (const line of baseline.closingLines(commandRuns, exitCode)) say(line);
  }
  return exitCode;
};
