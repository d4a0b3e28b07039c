/** Recognises a failure that the contenders' wall clocks have caused. */
import type { FaultSpan } from '../../history/fault-spans.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/life.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { isDiagnosed } from './cause.ts';
import type { Facts } from './facts.ts';

const firstLineOf = (finding: Finding): number =>
  isDiagnosed(finding) ? finding.overlap.entering.enterLine : Math.max(...finding.lines);

/** Both holders are in one process. */
const sharesClock = (finding: Finding): boolean =>
  isDiagnosed(finding) &&
  processOf(finding.overlap.inside.contender) === processOf(finding.overlap.entering.contender);

/**
 * The steps of the contenders' clocks, if the run has no other fault, and the lock first failed
 * after one of them. Otherwise empty.
 */
export const skewBehind = (
  checks: readonly CheckResult[],
  { faults }: Facts,
): readonly FaultSpan[] => {
  if (faults.length === 0 || !faults.every(({ kind }) => effectsOf(kind).movesContenderClock)) {
    return [];
  }
  const failures = checks.flatMap(({ name, findings }) =>
    isSafetyCheck(name) ? findings.filter(({ counts }) => counts) : [],
  );
  if (failures.length === 0 || failures.some(({ breach }) => breach)) return [];
  const first = Math.min(...failures.map(firstLineOf));
  if (failures.some((failure) => firstLineOf(failure) === first && sharesClock(failure))) return [];
  return faults.filter(({ injectLine }) => injectLine < first);
};
