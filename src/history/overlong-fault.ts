/**
 * Detects a fault that lasted much longer than planned because the machine was slow. For example, a
 * cut of 300 ms should be harmless to a lease of 2 s. If it really lasted 1.5 s, a lost lock proves
 * nothing against the lock, and the judge reports that instead.
 */

import { duration } from '../model/phrases.ts';
import { type Millis, type Nanos, nanosToMillis } from '../model/time.ts';
import { leastRemaining } from '../model/tolerances.ts';
import type { FaultSpan } from './fault-spans.ts';

/**
 * Describes how the fault overran, as of `until`. `timeout` is how long the lock lasts without a
 * sign of its holder. Many locks renew their lease at half time, so they are only sure to survive
 * half of it.
 * @returns undefined if the fault was short enough, or was planned to be long
 */
export const overlongInWords = (
  { words, meantFor, injectAt, healedAt }: FaultSpan,
  timeout: Millis,
  until: Nanos,
): string | undefined => {
  const survivable = leastRemaining(timeout);
  const lasted = nanosToMillis(Math.min(healedAt, until) - injectAt);
  return meantFor !== undefined && meantFor < survivable && lasted > survivable
    ? `"${words}" was to last ${duration(meantFor)} and lasted ${duration(lasted)} on this machine, too long for a lock that ends after ${duration(timeout)} of silence`
    : undefined;
};
