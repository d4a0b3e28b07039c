/**
 * The kinds of finding that carry extra data from a checker to the later steps of the judge, which
 * work out the cause and explain it. check-history.ts strips that data, so a stored result has only
 * the fields of `Finding`.
 */

import type { Grant } from '../../history/grant.ts';
import type { Hold } from '../../history/hold.ts';
import type { Loss } from '../../history/loss.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import type { Crowd, HoldPair } from './overlap/overlapping-holds.ts';

/**
 * Two overlapping holds, each under two names. `inside` and `entering` follow the order in which
 * the holders entered, which proves the overlap. `earlier` and `later` follow the order in which
 * they were granted the lock, which explains it. The orders differ if a contender is delayed
 * between its grant and entering.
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

/**
 * A holder lost its lock while it was inside, but no rival happened to enter, so there is no
 * overlap.
 */
export interface UnmetLoss extends Loss {
  readonly hold: Hold;
  readonly grant: Grant;
  /** The end of its lease, with the extensions that were confirmed by the time of the loss. */
  readonly leaseEnd: Nanos;
}

export interface LossFinding extends Finding {
  readonly loss: UnmetLoss;
}

/** A finding about a time in which nobody got the lock. */
export interface StallFinding extends Finding {
  /** The stall lasted until the test gave up. */
  readonly lasts?: boolean;
  /**
   * An application stopped with work left, before any fault. The scenario could not begin, so its
   * expected outcome does not matter.
   */
  readonly hasWorkLeft?: true;
}

export const isStoppedWork = ({ hasWorkLeft }: StallFinding): boolean => hasWorkLeft === true;

export const isLasting = ({ lasts }: StallFinding): boolean => lasts === true;

export const isOverlap = (finding: Finding): finding is OverlapFinding => 'overlap' in finding;

/**
 * Whether the earlier checks found an overlap that counts against the lock. An `absorbed` overlap
 * is included: it was real, but an idempotency key or a fencing token prevented any harm.
 */
export const hasCountingOverlap = (before: readonly CheckResult[]): boolean =>
  before.some(
    ({ name, findings, values }) =>
      name === 'mutual-exclusion' &&
      (findings.some(({ counts }) => counts) || 'absorbed' in values),
  );

export const isLoss = (finding: Finding): finding is LossFinding => 'loss' in finding;
