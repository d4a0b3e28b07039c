/** Finds a lease that failed work has left to expire. */

import {
  type Entry,
  expiryOf,
  releaseOf,
  renewalsOf,
  storedEndOf,
} from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { WorkFailure } from '../../../history/work-record.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import { hasPhases } from '../../../model/found-lock.ts';
import { span } from '../../../model/phrases.ts';
import { type Nanos, nanos } from '../../../model/time.ts';
import { BACKOFF, CLEANUP_TIME, CLOCK_ERROR, nearlyAll } from '../../../model/tolerances.ts';
import type { Finding } from '../../../model/verdict.ts';

/** A copy may keep its lock for this long before it tries the work again. */
export const LONGEST_RETRY_WAIT = nearlyAll(nanos(WORK_LIMIT));

/** The entry on which the failed work rested. */
export const entryUnder = (
  { copy, at }: WorkFailure,
  { entries, turns }: RunState,
): Entry | undefined =>
  entries.ofProcess(copy, at).find((entry) => turns.ofOwner(entry, at).length > 0);

/**
 * When the lease that a failure left behind ended, or will end. Undefined if the copy released it,
 * still renews it, or tried again.
 */
const leaseLeftBy = (failure: WorkFailure, run: RunState): Nanos | undefined => {
  const { begin, work, lock } = run;
  const next =
    work.pieces.find(({ key, began }) => began.at > failure.at && key === (failure.key ?? key))
      ?.began.at ?? NEVER;
  if (begin.foundLock) {
    const entry = hasPhases(begin.foundLock) ? entryUnder(failure, run) : undefined;
    if (entry && !entry.ended && renewalsOf(entry).some(({ at }) => at > failure.at + BACKOFF)) {
      return undefined;
    }
    const end = entry && Math.min(expiryOf(entry), storedEndOf(entry) ?? NEVER);
    const isLeft =
      entry &&
      !releaseOf(entry) &&
      (entry.ended !== undefined || entry.to - failure.at > LONGEST_RETRY_WAIT);
    return isLeft &&
      end !== undefined &&
      end < next + CLOCK_ERROR &&
      end - failure.at > CLEANUP_TIME
      ? end
      : undefined;
  }
  const { interval = 0, backOff = interval } = begin.application ?? {};
  const isLeaseLong =
    lock.session !== undefined && lock.earliestExpiry > 2 * nanos(backOff) + CLEANUP_TIME;
  return isLeaseLong && !begin.jobs && next < NEVER && next - failure.at > lock.earliestExpiry
    ? next
    : undefined;
};

/** No breach, but a missing precaution. */
export const waitedOutLease = (run: RunState): Finding | undefined => {
  for (const failure of run.work.failures) {
    const { copy, at, line } = failure;
    const to = leaseLeftBy(failure, run);
    if (to === undefined) continue;
    const text = `The work of ${copy} failed, and its lock stayed taken for the remaining ${span(at, to)} of its lease.`;
    return {
      check: 'liveness',
      text,
      contenders: [copy],
      from: at,
      to,
      lines: [line],
      counts: true,
    };
  }
  return undefined;
};
