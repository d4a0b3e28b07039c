/** Names the failures of a run in the words of `--expect`, such as `violated:ledger`. */

import type { Violation } from '../../model/expectation.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import { violationInWords } from './expectation-in-words.ts';

/**
 * The safety violations that count against the lock. If two holders overlapped, the consequences of
 * that (`ofOverlap`), such as a lost update, are not listed separately. A failed check without such
 * findings is listed by its name.
 */
const violationsIn = (
  checks: readonly CheckResult[],
): readonly (Violation & Pick<Finding, 'withoutFault'>)[] => {
  const failed = checks.filter(({ name, verdict }) => verdict === 'fail' && isSafetyCheck(name));
  const overlapped = failed.some(({ name }) => name === 'mutual-exclusion');
  return failed.flatMap(({ name, findings }) => {
    const counting = findings.filter(({ counts }) => counts);
    return counting.length === 0
      ? [{ check: name }]
      : counting.filter(({ ofOverlap }) => !(overlapped && ofOverlap));
  });
};

type CheckedRun = Pick<RunResult, 'verdict' | 'checks'>;

export const failsWithoutFault = ({ verdict, checks }: CheckedRun): boolean =>
  verdict === 'violated' && violationsIn(checks).some(({ withoutFault }) => withoutFault);

/** Leaves out the violations that need no fault. */
export const outcomesOf = ({ verdict, checks }: CheckedRun): string[] => {
  if (verdict === 'unavailable') return ['unavailable'];
  if (verdict !== 'violated') return [];
  // A run with a violation may have been unavailable too: it missed one of the user's thresholds,
  // or a proved bug (`breach`) failed a check of availability.
  const showsUnavailability = ({ name, verdict, findings }: CheckResult): boolean =>
    verdict === 'fail' &&
    (name === 'thresholds' || (!isSafetyCheck(name) && findings.some(({ breach }) => breach)));
  const byFault = violationsIn(checks).filter(({ withoutFault }) => !withoutFault);
  return [
    ...new Set(byFault.map((violation) => `violated:${violationInWords(violation)}`)),
    ...(checks.some(showsUnavailability) ? ['unavailable'] : []),
  ];
};
