/**
 * Decides what happens when a scenario and a lock cannot run together, for example a Sentinel
 * failover with a lock on etcd. Such an unfit pair is skipped if the user asked for a broad
 * selection such as `all`. It ends the command with an error if the user asked for exactly that
 * pair. A pair may turn out unfit when it is planned, when this machine is checked, or while it
 * runs.
 */

import { askedByScenario } from '../../model/asked-by.ts';
import { type RedlockChaosError, UsageError } from '../../model/errors.ts';
import { askedByJobTrial } from '../../model/job-trials.ts';
import { UnfitError } from '../../model/objection.ts';
import { bugOfRepeatedStall } from '../../model/repeated-stall.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { SkippedRun } from '../../report/report.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';

export interface Pair {
  readonly scenario: Scenario;
  readonly lock: string;
}

export const pairOf = ({ plan: { scenario, workload } }: { readonly plan: RunPlan }): Pair => ({
  scenario,
  lock: workload.name,
});

export interface UnfitPair extends Pair {
  /**
   * The reason for the skip. A UsageError means that the scenario does not fit the lock, any other
   * that the machine lacks a program.
   */
  readonly error: RedlockChaosError;
  /**
   * Set if the user's scenario file names unknown locks or servers, and lists all those names. If
   * this pair ends the command, it is shown instead of `error`.
   */
  readonly fileError?: RedlockChaosError | undefined;
}

/**
 * The unfit pair for a run that found out, while running, that its scenario does not fit the lock.
 */
export const unfitPairOf = (
  cell: { readonly plan: RunPlan },
  { failure = 'refused' }: RunResult,
): UnfitPair => ({
  ...pairOf(cell),
  error: new UsageError(failure),
});

export const skippedRunOf = ({ scenario, lock, error }: UnfitPair): SkippedRun => {
  const { name } = scenario;
  const { message, hint } = error;
  // The report lists the scenario's situation as untested.
  const asked = askedByScenario(scenario) ?? askedByJobTrial(name);
  return {
    scenario: name,
    lock,
    reason: message,
    ...(hint !== undefined && { hint }),
    ...(error instanceof UnfitError && { inShort: error.inShort }),
    ...(asked && { asked }),
    ...(bugOfRepeatedStall(message) !== undefined && { hasStalled: true }),
  };
};

/**
 * Whether the command may go on without this pair. `hasOtherLock`: its scenario still runs with
 * another lock.
 */
export type MaySkip = (pair: UnfitPair, hasOtherLock: boolean) => boolean;

/** What a command line asks for. */
export interface RequestedPairs {
  /** The scenarios that it names. The others come from `all`. */
  readonly named: readonly Scenario[];
  /** The named scenarios that come from the user's files. */
  readonly files: readonly Scenario[];
  /**
   * Whether the command has several scenarios or several locks, which means "run the pairs that
   * fit".
   */
  readonly isList: boolean;
  /**
   * Whether the user chose the locks. If not, each scenario runs on its default locks: the correct
   * ones in `scenario.locks`, and some deliberately broken ones that it must catch.
   */
  readonly namesLocks: boolean;
  /** Whether the runs use servers that the user already runs. */
  readonly isOnExternalServers: boolean;
}

/** The rule for pairs that cannot be planned. */
export const maySkipInPlanning =
  ({ files, isList, namesLocks, isOnExternalServers }: RequestedPairs): MaySkip =>
  ({ scenario }, hasOtherLock) => {
    // `run failover` asks for one scenario on all of its default locks, so none may be missing.
    // External servers are excused, because they fit only some of those locks.
    const needsAllDefaultLocks = !isList && !namesLocks && !isOnExternalServers;
    if (needsAllDefaultLocks) return false;
    // A scenario from the user's own file must run on at least one lock.
    return hasOtherLock || !files.includes(scenario);
  };

/**
 * The rule for pairs that were planned, but then lack a program on this machine, or turn out not to
 * fit while they run.
 */
export const maySkipAfterPlanning =
  ({ named, files, isList, namesLocks }: RequestedPairs): MaySkip =>
  ({ scenario, lock, error }, hasOtherLock) => {
    // The scenario only came with `all`, which means whatever can run here.
    if (!named.includes(scenario)) return true;
    // We added this deliberately broken lock ourselves. The user did not ask for it.
    const isAddedBrokenLock = !namesLocks && !scenario.locks.includes(lock);
    const lacksProgram = !(error instanceof UsageError);
    // The user can install a missing program, so that is an error even in a list. Only an added
    // lock is skipped, and only if the scenario still runs on another lock.
    if (lacksProgram) return isAddedBrokenLock && hasOtherLock;
    // A scenario from the user's own file must run on at least one lock.
    if (files.includes(scenario) && !hasOtherLock) return false;
    // A list asks only for the pairs that fit. A single pair that the user asked for must run.
    return isList || isAddedBrokenLock;
  };

/**
 * The error that ends the command, or undefined if all unfit pairs are skipped. A command with
 * nothing left to run always ends.
 */
export const fatalError = (
  maySkip: MaySkip,
  planned: readonly Pair[],
  unfit: readonly UnfitPair[],
): RedlockChaosError | undefined => {
  const remaining = planned.filter(
    (pair) => !unfit.some(({ scenario, lock }) => scenario === pair.scenario && lock === pair.lock),
  );
  const hasOtherLock = (pair: Pair): boolean =>
    remaining.some(({ scenario }) => scenario === pair.scenario);
  const fatal = unfit.find((pair) => remaining.length === 0 || !maySkip(pair, hasOtherLock(pair)));
  return fatal?.fileError ?? fatal?.error;
};
