/**
 * Findings that carry the holds they are about. The holds stay inside the judge: a result has only
 * the fields of `Finding`.
 */

import type { Grant, Hold } from '../../history/holds.ts';
import type { Loss } from '../../history/loss.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import type { Crowd, HoldPair } from './overlap/overlapping-holds.ts';

/**
 * Two overlapping holds, each under two names. `inside` and `entering` follow the order of entries,
 * which proves the overlap. `earlier` and `later` follow the order of grants, which explains it.
 * The orders differ if a contender is delayed between its grant and its entry.
 */
export interface Overlap extends HoldPair {
  readonly earlier: Hold;
  readonly later: Hold;
  /** For a semaphore: all holds that were inside. */
  readonly crowd?: Crowd;
}

export interface OverlapFinding extends Finding {
  readonly overlap: Overlap;
}

/** A lock that was lost without an overlap. */
export interface UnmetLoss extends Loss {
  readonly hold: Hold;
  readonly grant: Grant;
  /** With the extensions confirmed by then. */
  readonly leaseEnd: Nanos;
}

export interface LossFinding extends Finding {
  readonly loss: UnmetLoss;
}

/** A stall that lasted until the test gave up. */
export interface StallFinding extends Finding {
  readonly lasts?: boolean;
  /**
   * An application has stopped with work left, before any fault. Its story could not begin, and
   * what that expects does not matter.
   */
  readonly hasWorkLeft?: true;
}

export const isStoppedWork = ({ hasWorkLeft }: StallFinding): boolean => hasWorkLeft === true;

export const isLasting = ({ lasts }: StallFinding): boolean => lasts === true;

export const isOverlap = (finding: Finding): finding is OverlapFinding => 'overlap' in finding;

/** `before`: the results of earlier checks. */
export const hasCountingOverlap = (before: readonly CheckResult[]): boolean =>
  before.some(
    ({ name, findings, values }) =>
      name === 'mutual-exclusion' &&
      (findings.some(({ counts }) => counts) || 'absorbed' in values),
  );

export const isLoss = (finding: Finding): finding is LossFinding => 'loss' in finding;
