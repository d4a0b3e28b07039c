/**
 * Judges overlaps of a service's holds. Their lines may be late, so times decide whether they
 * overlapped, and the changes of the key decide why.
 */
import { longestOf } from '../../../history/fault-spans.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/holds.ts';
import { lapseOf, lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import { duration } from '../../../model/phrases.ts';
import type { Witness } from '../../../model/service.ts';
import { millis, type Nanos } from '../../../model/time.ts';
import {
  OUTPUT_DELAY,
  ROUND_TRIP,
  renewalInterval,
  SHORTEST_GAP,
} from '../../../model/tolerances.ts';
import { faultsHoldingUp } from '../hold-ups.ts';
import { classOfUnseen } from './inferred-class.ts';
import type { HoldPair } from './overlapping-holds.ts';

/**
 * A line may be logged this long after what it reports. Other witnesses write their lines in order.
 */
const TOLERANCES: Readonly<Partial<Record<Witness, Nanos>>> = { log: OUTPUT_DELAY, requests: 0 };

/**
 * Whether two holds that overlap in the file must be judged. A hold without a known end usually
 * lacks only a release that could not be sent, and a very short overlap only a late line. Either
 * leaves a doubt where the test held the copy up in order to see that overlap.
 */
export const isWitnessed = (pair: HoldPair, run: RunState): boolean => {
  // Jobs of two periods may leave a queue together. The check `once-per` counts them instead.
  if (run.begin.application && run.contract.oncePer) return false;
  if (run.begin.witness === undefined || run.begin.witness === 'work' || isLongEnough(pair, run)) {
    return true;
  }
  const stops = faultsHoldingUp(processOf(pair.inside.contender), run).filter(
    ({ kind }) => effectsOf(kind).stallsHolder,
  );
  return longestOf(stops, pair.inside.enterAt, pair.entering.enterAt) > 0;
};

/**
 * Whether the witness proves the overlap. A log does so only if it lasted longer than a line can be
 * late.
 */
export const isLongEnough = (
  { inside, entering }: HoldPair,
  { begin: { witness } }: RunState,
): boolean => {
  const tolerance = witness && TOLERANCES[witness];
  if (inside.certainLine <= entering.enterLine) return false;
  return (
    tolerance === undefined ||
    (entering.enterAt + tolerance < inside.certainAt &&
      inside.enterAt + tolerance < entering.certainAt)
  );
};

/** The one of the two whose lease had ended when both were inside. */
export const lateHoldOf = (holds: readonly Hold[], run: RunState): Hold | undefined => {
  const from = Math.max(...holds.map(({ enterAt }) => enterAt));
  return holds.find((hold) => {
    const end = Math.min(leaseOf(hold, run)?.end ?? NEVER, lapseOf(hold, run));
    return end - ROUND_TRIP <= from && (lossOf(hold, run)?.at ?? end) + ROUND_TRIP >= end;
  });
};

export const classOfService = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  if (!leaseOf(earlier, run) && !leaseOf(later, run)) return classOfUnseen(earlier, later, run);
  if (lateHoldOf([earlier, later], run)) return 'overrun';
  const isStolen = (hold: Hold): boolean => {
    const { how, entry, at = NEVER } = lossOf(hold, run) ?? {};
    return (
      how === 'removed' &&
      (entry?.ended?.by ?? entry?.owner) !== entry?.owner &&
      at <= later.enterAt
    );
  };
  return [earlier, later].some(isStolen) ? 'chained' : 'split-brain';
};

/**
 * Why a hold's time past the end of its lease is not the service's doing: the test detained its
 * copy, or the machine did not run it.
 */
export const pauseBehindOverrun = (hold: Hold, run: RunState): string | undefined => {
  const lease = leaseOf(hold, run);
  if (!lease) return undefined;
  const copy = processOf(hold.contender);
  const idle = run.pauses.longestIdle(copy, lease.grantedAt, hold.certainAt);
  const hasMissedRenewal =
    (lease.renewals.length > 0 || run.lock.renews) &&
    idle > renewalInterval(run.lock.lease ?? (run.begin.application && run.lock.session) ?? 0);
  const isEnough =
    idle > 0 && (idle + SHORTEST_GAP >= hold.certainAt - lease.end || hasMissedRenewal);
  return isEnough
    ? `${copy} did not run for ${duration(millis(idle))}: the test kept it inside, or the machine was too slow. Run it again with --jobs 1`
    : undefined;
};

/**
 * Why an overrun does not count; undefined if it counts. A fault that held the holder up is what
 * the scenario tests.
 */
export const excuseOfService = (earlier: Hold, later: Hold, run: RunState): string | undefined => {
  const late = lateHoldOf([earlier, later], run);
  const since = late && leaseOf(late, run)?.grantedAt;
  if (!late || since === undefined) return undefined;
  return longestOf(faultsHoldingUp(processOf(late.contender), run), since, late.certainAt) > 0
    ? undefined
    : pauseBehindOverrun(late, run);
};
