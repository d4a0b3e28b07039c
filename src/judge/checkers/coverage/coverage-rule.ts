/**
 * The interface of the rules behind the check `coverage`. What counts as evidence depends on how
 * much the history shows of the lock, so each kind of run has its own rule.
 */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { CheckName } from '../../../model/failures.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';

/**
 * A reason why the run proves nothing. It is a plain sentence unless it cites lines of the history.
 */
export type CoverageGap = string | Finding;

export interface FaultOutcome {
  /**
   * The fault came at the right moment: it hit its target, such as a lock that was in use.
   */
  readonly met: boolean;
  /**
   * Why the fault tested nothing. Even a fault that met its target may have a gap, as when no rival
   * asked for the lock afterwards.
   */
  readonly gap?: CoverageGap | undefined;
}

/** The coverage of the faults that must meet their target. */
export interface FaultCoverage {
  /** How many faults had to meet it. */
  readonly required: number;
  /** How many of them did. */
  readonly met: number;
  /** The gaps of unmet faults come first. */
  readonly gaps: readonly CoverageGap[];
  /** A gap for each required fault that the run never injected. */
  readonly neverInjected: readonly CoverageGap[];
}

/** A rule's conclusion about the whole run. */
export interface Assessment extends Pick<CheckResult, 'measured'> {
  readonly faults: FaultCoverage;
  /** `attempts` is null if the history does not record them. */
  readonly values: CheckResult['values'] & {
    readonly grants: number;
    readonly attempts: number | null;
    readonly contended: number;
  };
  /** Empty if the run has tested the lock. */
  readonly gaps: readonly CoverageGap[];
}

/** @param before the results of the earlier checks */
export type CoverageRule = (run: RunState, before: readonly CheckResult[]) => Assessment;

/** The scenario demands that all faults meet their target, or none, or those of certain steps. */
export const requiredFaultsOf = ({ begin, faults }: RunState): FaultSpan[] => {
  const demand = begin.coverage.faultsMeetLiveLock;
  return faults.all.filter(({ step }) =>
    typeof demand === 'boolean' ? demand : demand.includes(step),
  );
};

/** @param target what a fault has to meet, such as `a live lock` */
export const faultCoverageOf = (
  run: RunState,
  target: string,
  outcomeOf: (fault: FaultSpan) => FaultOutcome,
): FaultCoverage => {
  const outcomes = requiredFaultsOf(run).map(outcomeOf);
  // Only a named step can be reported as never injected.
  const demand = run.begin.coverage.faultsMeetLiveLock;
  const namedSteps = typeof demand === 'boolean' ? [] : demand;
  return {
    required: outcomes.length,
    met: outcomes.filter(({ met }) => met).length,
    gaps: outcomes
      .toSorted((one, other) => Number(one.met) - Number(other.met))
      .flatMap(({ gap }) => gap ?? []),
    neverInjected: namedSteps
      .filter((step) => !run.faults.of(step))
      .map((step) => `The fault of step "${step}" never came, and it was to meet ${target}.`),
  };
};

export const gapAt = (lines: readonly number[], text: string): Finding => ({
  check: 'coverage',
  text,
  contenders: [],
  lines,
  counts: true,
});

export const hasCheckFailed = (results: readonly CheckResult[], check: CheckName): boolean =>
  results.some(({ name, verdict }) => name === check && verdict === 'fail');

/** The remedy for a fault that came while the lock was free. */
export const remedyForIdleFault = ({ begin }: RunState): string =>
  begin.isOwnScenario
    ? 'Aim it at a holder with `when: { on: event, type: enter }`.'
    : 'That is a matter of timing, so run it again.';
