/**
 * Says where a failure lies in time, compared with the faults of its run. Reports use that to blame
 * only a fault that came first. For example, a job that runs twice while the instances start says
 * nothing about the restart of a server that follows.
 */

import type { RunState } from '../../history/run-state.ts';
import type { Finding } from '../../model/verdict.ts';
import { isOverlap } from '../checkers/hold-findings.ts';
import { attemptedAt } from './disturbances.ts';

/** The line from which on the failure is a fact. An overlap is one as soon as it begins. */
const decidingLineOf = (finding: Finding): number =>
  isOverlap(finding) ? finding.overlap.entering.enterLine : Math.max(0, ...finding.lines);

/** Whether the failure was a fact before the test did anything to provoke one. */
const cameFirst = (finding: Finding, { provokedLine }: RunState): boolean =>
  finding.withoutFault === true && decidingLineOf(finding) < provokedLine;

/** Whether all faults were over before the failure began, and its proof needs none of them. */
const cameApart = (finding: Finding, { begin, faults }: RunState): boolean => {
  // An overlap begins when its first holder asks for the lock.
  const from = isOverlap(finding) ? attemptedAt(finding.overlap.inside) : finding.from;
  if (begin.longWork || from === undefined) return false;
  const earlier = faults.all.filter(({ injectLine }) => injectLine < decidingLineOf(finding));
  return (
    earlier.length > 0 &&
    earlier.every(
      ({ injectLine, healedAt }) => healedAt < from && !finding.lines.includes(injectLine),
    )
  );
};

/** Adds `timing` to a finding that counts, unless a fault acted while it came about. */
export const withTiming = (finding: Finding, run: RunState): Finding => {
  if (!finding.counts) return finding;
  if (cameFirst(finding, run)) return { ...finding, timing: 'before-faults' };
  return cameApart(finding, run) ? { ...finding, timing: 'after-faults' } : finding;
};
