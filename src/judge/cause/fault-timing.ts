/**
 * Says where a failure lies in time, compared with the faults of its run. Reports use that to blame
 * only a fault that came first. For example, a job that runs twice while the instances start says
 * nothing about the restart of a server that follows.
 */

import type { RunState } from '../../history/run-state.ts';
import type { Finding } from '../../model/verdict.ts';
import { isOverlap } from '../checkers/hold-findings.ts';
import { attemptedAt } from './disturbances.ts';

/**
 * The line of the history that makes the failure certain. For an overlap, that is where the second
 * holder enters.
 */
const decidingLineOf = (finding: Finding): number =>
  isOverlap(finding) ? finding.overlap.entering.enterLine : Math.max(0, ...finding.lines);

/** Whether the failure was certain before the test did anything to provoke one. */
const cameBeforeFaults = (finding: Finding, { provokedLine }: RunState): boolean =>
  finding.withoutFault === true && decidingLineOf(finding) < provokedLine;

/** Whether all faults were over before the failure began, and its proof needs none of them. */
const cameAfterFaults = (finding: Finding, { begin, faults }: RunState): boolean => {
  // The events that lead to an overlap begin when its first holder asks for the lock.
  const from = isOverlap(finding) ? attemptedAt(finding.overlap.inside) : finding.from;
  if (from === undefined) return false;
  // A run with `longWork` provokes failures by work that outlasts the lease, not by a fault.
  if (begin.longWork) return false;
  const earlierFaults = faults.all.filter(({ injectLine }) => injectLine < decidingLineOf(finding));
  return (
    earlierFaults.length > 0 &&
    earlierFaults.every(
      ({ injectLine, healedAt }) => healedAt < from && !finding.lines.includes(injectLine),
    )
  );
};

/**
 * Marks a finding that counts if it came before all faults, or after they were over. Call it after
 * `diagnose`, which sets `withoutFault`.
 */
export const withTiming = (finding: Finding, run: RunState): Finding => {
  if (!finding.counts) return finding;
  if (cameBeforeFaults(finding, run)) return { ...finding, timing: 'before-faults' };
  return cameAfterFaults(finding, run) ? { ...finding, timing: 'after-faults' } : finding;
};
