/** Judges overlaps of an application's holds. No grant is seen, so the measured lease decides whether the first lock can have ended. */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import type { Nanos } from '../../../model/time.ts';
import { leastRemaining } from '../../../model/tolerances.ts';
import { faultsHoldingUp } from '../hold-ups.ts';
import { classOfUnseen } from './inferred-class.ts';

/** The faults that kept the holder's copy from renewing its lock at this moment. */
export const holdUpsAt = ({ contender }: Hold, at: Nanos, run: RunState): readonly FaultSpan[] =>
  faultsHoldingUp(processOf(contender), run).filter(
    ({ kind, injectAt, healedAt }) => effectsOf(kind).stallsHolder && injectAt <= at && at <= healedAt,
  );

/** A job may have been locked when it was queued, and have waited longer than its lease for a copy to start. */
export const isOfSlowStart = (later: Hold, { readyAt, lock }: RunState): boolean =>
  lock.session !== undefined && later.enterAt < readyAt && later.enterAt > lock.earliestExpiry;

export const classOfApplication = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  // A copy that was held up while its rival took over may still be working under its old lock.
  if (isOfSlowStart(later, run) || holdUpsAt(later, earlier.enterAt, run).length > 0) return 'overrun';
  const name = classOfUnseen(earlier, later, run);
  // One experiment has shown that the lease is renewed, which does not prove that it always is. A lease that is not renewed counts from the claim of
  // the job, which may come long before its call.
  const { session, renews, earliestExpiry } = run.lock;
  const mayHaveEnded = session !== undefined && later.enterAt - earlier.enterAt > (renews ? earliestExpiry : leastRemaining(session));
  if (name !== 'split-brain') return name;
  if (mayHaveEnded) return 'overrun';
  // A copy that entered long after its last reply may have been granted a lease that had ended by then.
  const mayBeLate = (hold: Hold): boolean => later.enterAt - (run.answeredBefore.get(hold) ?? hold.enterAt) > earliestExpiry;
  return session !== undefined && [earlier, later].some(mayBeLate) ? 'undetermined' : name;
};

/** Why an overrun does not count; undefined if it counts. Long work, and a fault that holds a copy up, are what the scenario tests. */
export const excuseOfApplication = (earlier: Hold, later: Hold, run: RunState): string | undefined => {
  const { begin, lock } = run;
  if (isOfSlowStart(later, run)) return 'a lease may have ended while the copies were starting';
  const isHeldUp = holdUpsAt(earlier, later.enterAt, run).length + holdUpsAt(later, earlier.enterAt, run).length > 0;
  const isKeptTooLong = begin.witness === 'work' && !begin.longWork && !lock.renews && !isHeldUp;
  return isKeptTooLong ? `the test kept ${processOf(earlier.contender)} inside until its lease may have ended` : undefined;
};
