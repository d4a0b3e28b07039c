/**
 * Decides what happens when a scenario and a lock cannot run together, for example a Sentinel
 * failover with a lock on etcd. Such an unfit pair is skipped if the user asked for a broad
 * selection such as `all`. It ends the command with an error if the user asked for exactly that
 * pair. A pair may turn out unfit when it is planned, when this machine is checked, or while it
 * runs.
 */

import { askedBy } from '../../model/asked-by.ts';
import { type RedlockChaosError, UsageError } from '../../model/errors.ts';
import { UnfitError } from '../../model/objection.ts';
import type { Scenario } from '../../model/scenario.ts';
import { TOPOLOGY_KINDS } from '../../model/topology.ts';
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
   * Replaces `error` if the pair ends the command. It lists all wrong names in the scenario's file.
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

/** The entry for the report. `asked` is the situation that the scenario would have tested. */
export const skippedRunOf = ({
  scenario: { name, stories },
  lock,
  error,
}: UnfitPair): SkippedRun => {
  const { message, hint } = error;
  const [asked] = TOPOLOGY_KINDS.flatMap(
    (topology) => (stories[topology] && askedBy(stories[topology], topology)) ?? [],
  );
  return {
    scenario: name,
    lock,
    reason: message,
    ...(hint !== undefined && { hint }),
    ...(error instanceof UnfitError && { inShort: error.inShort }),
    ...(asked && { asked }),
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
  /** Without named locks, each scenario runs its own locks, and adds known-broken ones. */
  readonly namesLocks: boolean;
  readonly isOnExternalServers: boolean;
}

/**
 * The rule for pairs that cannot be planned. A scenario from the user's own file must run on at
 * least one lock.
 */
export const maySkipInPlanning =
  ({ files, isList, namesLocks, isOnExternalServers }: RequestedPairs): MaySkip =>
  ({ scenario }, hasOtherLock) => {
    // External servers fit only some of a scenario's own locks.
    const needsAllOwnLocks = !isList && !namesLocks && !isOnExternalServers;
    if (needsAllOwnLocks) return false;
    return hasOtherLock || !files.includes(scenario);
  };

/**
 * The rule for pairs that were planned, but then lack a program on this machine or are refused
 * while running.
 */
export const maySkipAfterPlanning =
  ({ named, files, isList, namesLocks }: RequestedPairs): MaySkip =>
  ({ scenario, lock, error }, hasOtherLock) => {
    if (!named.includes(scenario)) return true;
    const isAddedBrokenLock = !namesLocks && !scenario.locks.includes(lock);
    const lacksProgram = !(error instanceof UsageError);
    if (lacksProgram) return isAddedBrokenLock && hasOtherLock;
    if (files.includes(scenario) && !hasOtherLock) return false;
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
