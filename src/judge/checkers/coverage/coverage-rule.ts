/**
 * The interface of the rules behind the check `coverage`. What counts as evidence depends on how
 * much the history shows of the lock, so each kind of run has its own rule.
 */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { CoverageDemand } from '../../../model/event.ts';
import type { CheckName } from '../../../model/failures.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';

/**
 * A reason why the run proves nothing. It is a plain sentence unless it cites lines of the history.
 */
export type CoverageGap = string | Finding;

export interface FaultOutcome {
  /**
   * The fault came at the right moment: it hit the rule's `target`, such as a lock that was in use.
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
  /** `attempts` is null if the history does not record them. */
  readonly values: CheckResult['values'] & {
    readonly grants: number;
    readonly attempts: number | null;
    readonly contended: number;
  };
  /** Empty if the run has tested the lock. */
  readonly gaps: readonly CoverageGap[];
}

/** Both methods are called after the last line. */
export interface CoverageRule {
  readonly on: Handlers;
  /** What a fault has to meet, such as `a live lock`. */
  readonly target: string;
  outcomeOf(fault: FaultSpan, before: readonly CheckResult[]): FaultOutcome;
  assess(faults: FaultCoverage, before: readonly CheckResult[]): Assessment;
}

/**
 * Whether the scenario demands that the fault of this step meets its target. The demand is a
 * boolean for all faults, or a list of step names.
 */
export const mustMeet = (
  { faultsMeetLiveLock: required }: CoverageDemand,
  step: string,
): boolean => (typeof required === 'boolean' ? required : required.includes(step));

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
