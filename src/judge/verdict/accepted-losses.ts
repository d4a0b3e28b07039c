/** What `--accept` lets a scenario show. */

import type { Expectation, Violation } from '../../model/expectation.ts';
import { isLongWork, type Story } from '../../model/scenario.ts';
import { failuresOfEveryLock } from './expected.ts';

interface PlannedOutcome {
  readonly expectation: Expectation;
  readonly story?: Story;
  /** The replay of a built-in lock has none. */
  readonly reference?: { readonly expectation: Expectation };
}

const OVERRUN: Violation = { check: 'mutual-exclusion', class: 'overrun' };

/**
 * Accepts an unavailable lock, and the violations that every lock of this kind has, provided that a
 * fault caused them.
 */
export const acceptingLosses = (
  { expectation, reference, story }: PlannedOutcome,
  why: string,
): Expectation => {
  if (expectation.kind === 'any') return expectation;
  const violations = [
    ...failuresOfEveryLock(reference?.expectation ?? { kind: 'any' }).violations,
    // A lock that is meant for short work need not renew its lease. So an overrun is normal in a
    // scenario whose work outlasts the lease.
    ...(story && isLongWork(story) ? [OVERRUN] : []),
  ];
  const isOutage = expectation.kind === 'unavailable';
  return {
    kind: 'violations',
    // Required violations become optional, since the accepted result may replace them.
    required: [],
    allowed: isOutage ? [] : [...expectation.required, ...expectation.allowed],
    ...((isOutage || expectation.orUnavailable) && { orUnavailable: true }),
    accepted: { violations, unavailable: true },
    why,
  };
};
