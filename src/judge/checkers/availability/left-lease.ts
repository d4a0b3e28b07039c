/**
 * Finds an application that does not release its lock when its work fails, so that the other
 * instances must wait until the lease expires. The test causes the failure itself, in one instance.
 * The liveness check reports the finding as a missing precaution and not as a bug, since the lock
 * does become free in the end.
 */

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
import { span } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { BACKOFF, CLEANUP_TIME, CLOCK_ERROR, nearlyAll } from '../../../model/tolerances.ts';
import type { Finding } from '../../../model/verdict.ts';

/**
 * An instance may keep its lock for this long before it tries the work again. It is a little less
 * than the test's longest wait for work (`WORK_LIMIT`).
 */
export const LONGEST_RETRY_WAIT = nearlyAll(millisToNanos(WORK_LIMIT));

/**
 * The entry that the instance had when its work failed. It must belong to a turn that was under way
 * then.
 */
export const entryUnder = (
  { instance, at }: WorkFailure,
  { entries, turns }: RunState,
): Entry | undefined =>
  entries.ofProcess(instance, at).find((entry) => turns.ofOwner(entry, at).length > 0);

/**
 * When the lease ends of an entry that failed work has left on the servers. Undefined if the entry
 * was not left to expire, or delayed no work. `nextWorkAt` is when the same work was next begun.
 */
const endOfLeftEntry = (
  failure: WorkFailure,
  nextWorkAt: Nanos,
  run: RunState,
): Nanos | undefined => {
  // A lock that is kept beyond its work on purpose need not be released after a failure.
  const entry = run.subject.locksEachPieceOfWork ? entryUnder(failure, run) : undefined;
  if (!entry) return undefined;
  // An instance that still renews its lock some seconds (`BACKOFF`) after the failure keeps it on
  // purpose.
  const isStillRenewed =
    !entry.ended && renewalsOf(entry).some(({ at }) => at > failure.at + BACKOFF);
  if (isStillRenewed) return undefined;
  // The lease is the key's time to live, or an end that is written in its value.
  const end = Math.min(expiryOf(entry), storedEndOf(entry) ?? NEVER);
  // The instance never released the entry. Either the entry ended in another way, or it stayed for
  // longer than any retry may take.
  const isLeft =
    !releaseOf(entry) && (entry.ended !== undefined || entry.to - failure.at > LONGEST_RETRY_WAIT);
  // The work was not begun again before the lease ended, and that was later than a release would
  // have come (`CLEANUP_TIME`).
  const delayedNextWork = end < nextWorkAt + CLOCK_ERROR && end - failure.at > CLEANUP_TIME;
  return isLeft && delayedNextWork ? end : undefined;
};

/**
 * When the lease that a failure left behind ended, or will end. Undefined if the instance released
 * it, still renews it, or tried again.
 */
const leaseLeftBy = (failure: WorkFailure, run: RunState): Nanos | undefined => {
  const { subject, work, lock } = run;
  // If the failure names no key, any later work counts.
  const nextWork = work.attempts.find(
    ({ key, began }) => began.at > failure.at && key === (failure.key ?? key),
  );
  const nextWorkAt = nextWork?.began.at ?? NEVER;
  if (subject.foundLock) return endOfLeftEntry(failure, nextWorkAt, run);
  // If the lock cannot be seen, the only evidence is a break in the work that lasts for a lease.
  // The lease must be too long to be mistaken for the application's usual pause between attempts.
  // In a job queue, a break is not taken as evidence.
  const { interval = 0, backOff = interval } = subject.timing ?? {};
  const isLeaseLong =
    lock.session !== undefined && lock.earliestExpiry > 2 * millisToNanos(backOff) + CLEANUP_TIME;
  const waitedForLease = nextWorkAt < NEVER && nextWorkAt - failure.at > lock.earliestExpiry;
  return isLeaseLong && !subject.jobs && waitedForLease ? nextWorkAt : undefined;
};

/** The finding for the first failed work whose lease was left to expire, if there is one. */
export const waitedOutLease = (run: RunState): Finding | undefined => {
  for (const failure of run.work.failures) {
    const { instance, at, line } = failure;
    const to = leaseLeftBy(failure, run);
    if (to === undefined) continue;
    const text = `The work of ${instance} failed, and its lock stayed taken for the remaining ${span(at, to)} of its lease.`;
    return {
      check: 'liveness',
      text,
      contenders: [instance],
      from: at,
      to,
      lines: [line],
      counts: true,
    };
  }
  return undefined;
};
