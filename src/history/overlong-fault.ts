/**
 * Finds faults that were to be over long before a lock times out, and were not, because the machine
 * was too slow. They prove nothing against the lock.
 */
import { duration } from '../model/phrases.ts';
import { type Millis, millis, type Nanos } from '../model/time.ts';
import { leastRemaining } from '../model/tolerances.ts';
import type { FaultSpan } from './fault-spans.ts';

/**
 * `timeout`: how long the lock lasts without a sign of its holder. Many locks renew their lease at
 * half time, so that half of it is all that they are sure to outlast.
 * @returns what happened until `until`, in words; undefined if the fault was short enough, or was
 *   to last longer
 */
export const overlongInWords = (
  { words, meantFor, injectAt, healedAt }: FaultSpan,
  timeout: Millis,
  until: Nanos,
): string | undefined => {
  const most = leastRemaining(timeout);
  const lasted = millis(Math.min(healedAt, until) - injectAt);
  return meantFor !== undefined && meantFor < most && lasted > most
    ? `"${words}" was to last ${duration(meantFor)} and lasted ${duration(lasted)} on this machine, too long for a lock that ends after ${duration(timeout)} of silence. Run it again with --jobs 1`
    : undefined;
};
