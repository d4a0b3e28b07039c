/**
 * What shows that a run has tested its lock. That depends on what the history can show of the lock,
 * so each kind of run has a rule.
 */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { CoverageDemand } from '../../../model/event.ts';
import type { CheckName } from '../../../model/failures.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';

/**
 * A reason why the run proves nothing. A sentence is enough where it is about no lines of the
 * history.
 */
export type CoverageGap = string | Finding;

export interface FaultOutcome {
  /** It hit the rule's `target`. */
  readonly met: boolean;
  /** Why it tested nothing, whether or not it met its target. */
  readonly gap?: CoverageGap | undefined;
}

/** The coverage of the faults that must meet their target. */
export interface FaultCoverage {
  readonly required: number;
  readonly met: number;
  /** The gaps of unmet faults come first. */
  readonly gaps: readonly CoverageGap[];
  readonly neverInjected: readonly CoverageGap[];
}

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

/** Both methods are called after the last line. `before`: the results of the other checks. */
export interface CoverageRule {
  readonly on: Handlers;
  /** What a fault has to meet, such as `a live lock`. */
  readonly target: string;
  outcomeOf(fault: FaultSpan, before: readonly CheckResult[]): FaultOutcome;
  assess(faults: FaultCoverage, before: readonly CheckResult[]): Assessment;
}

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
export const AIM_AT_A_HOLDER =
  'In a scenario file, aim it at a holder with `when: { on: event, type: enter }`.';
