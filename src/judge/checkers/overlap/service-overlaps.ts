/**
 * Judges an overlap in a service, whose holds are read from a witness. The witness's lines may be
 * late, so times decide whether two holds really overlapped. The recorded changes of the key then
 * decide why.
 */
import { longestOf } from '../../../history/fault-spans.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import { lapseOf, lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { duration } from '../../../model/phrases.ts';
import type { Witness } from '../../../model/service.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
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
 * How long after an event these witnesses may write its line. For these, even with a tolerance of
 * 0, the times must confirm an overlap. For the others, the order of the lines is enough.
 */
const TOLERANCES: Readonly<Partial<Record<Witness, Nanos>>> = { log: OUTPUT_DELAY, requests: 0 };

/**
 * Whether two holds that overlap in the history must be judged at all. A hold without a known end
 * usually lacks only a release that could not be sent, and a very short overlap comes from a late
 * line. Both are ignored, unless the test held the instance up in order to see that overlap.
 */
export const isWitnessed = (pair: HoldPair, run: RunState): boolean => {
  // Jobs of two periods may leave a queue together. The check `once-per` counts them instead.
  if (run.subject.kind === 'measured-application' && run.contract.oncePer) return false;
  // Only a witness's lines can feign an overlap. A run of a plain lock has no witness, and calls to
  // the work address are recorded by the test itself.
  if (
    run.subject.witness === undefined ||
    run.subject.holdsAreCalls ||
    isCertainOverlap(pair, run)
  ) {
    return true;
  }
  const holdUps = faultsHoldingUp(processOf(pair.inside.contender), run).filter(
    ({ kind }) => effectsOf(kind).stallsHolder,
  );
  return longestOf(holdUps, pair.inside.enterAt, pair.entering.enterAt) > 0;
};

/**
 * The order of the lines must prove the overlap. In a log, it must also have lasted longer than a
 * line can be late.
 */
export const isCertainOverlap = (
  { inside, entering }: HoldPair,
  { subject: { witness } }: RunState,
): boolean => {
  const tolerance = witness && TOLERANCES[witness];
  if (inside.certainLine <= entering.enterLine) return false;
  return (
    tolerance === undefined ||
    (entering.enterAt + tolerance < inside.certainAt &&
      inside.enterAt + tolerance < entering.certainAt)
  );
};

/** The hold whose lease had run out when both were inside, if any. */
export const expiredHoldOf = (holds: readonly Hold[], run: RunState): Hold | undefined => {
  const bothInsideAt = Math.max(...holds.map(({ enterAt }) => enterAt));
  return holds.find((hold) => {
    // A lease ends with its ttl on the server, or at a time that only the lock knows (a lapse).
    const leaseEnd = Math.min(leaseOf(hold, run)?.end ?? NEVER, lapseOf(hold, run));
    const hadEnded = leaseEnd - ROUND_TRIP <= bothInsideAt;
    // A key that vanished before the end of its lease was lost, and did not run out.
    return hadEnded && (lossOf(hold, run)?.at ?? leaseEnd) + ROUND_TRIP >= leaseEnd;
  });
};

export const classOfService = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  // If the servers showed neither lease, the class can only be inferred from times.
  if (!leaseOf(earlier, run) && !leaseOf(later, run)) return classOfUnseen(earlier, later, run);
  if (expiredHoldOf([earlier, later], run)) return 'overrun';
  const isStolen = (hold: Hold): boolean => {
    const { how, entry, at = NEVER } = lossOf(hold, run) ?? {};
    // If it is unknown who removed the entry, its owner is assumed.
    const removedBy = entry?.ended?.by ?? entry?.owner;
    return how === 'removed' && removedBy !== entry?.owner && at <= later.enterAt;
  };
  return [earlier, later].some(isStolen) ? 'chained' : 'split-brain';
};

/**
 * Why it is not the service's doing that a hold outlasted its lease: the test kept its instance
 * inside, or the machine did not run it. Undefined if no pause explains it.
 */
export const pauseBehindOverrun = (hold: Hold, run: RunState): string | undefined => {
  const lease = leaseOf(hold, run);
  if (!lease) return undefined;
  const instance = processOf(hold.contender);
  const pausedFor = run.pauses.longestIdle(instance, lease.grantedAt, hold.certainAt);
  // An application has no configured ttl. Its lease was measured before the run, as `session`.
  const measuredLease = run.subject.kind === 'measured-application' ? run.lock.session : undefined;
  const leaseLength = run.lock.lease ?? measuredLease ?? 0;
  const hasMissedRenewal =
    (lease.renewals.length > 0 || run.lock.renews) && pausedFor > renewalInterval(leaseLength);
  const lateBy = hold.certainAt - lease.end;
  // Pauses below `SHORTEST_GAP` are not recorded, so that much is added.
  const doesPauseExplainIt =
    pausedFor > 0 && (pausedFor + SHORTEST_GAP >= lateBy || hasMissedRenewal);
  return doesPauseExplainIt
    ? `${instance} did not run for ${duration(nanosToMillis(pausedFor))}: the test kept it inside, or the machine was too slow`
    : undefined;
};

/**
 * Why an overrun does not count; undefined if it counts. A fault that held the holder up is no
 * excuse, because it is what the scenario tests.
 */
export const excuseOfService = (earlier: Hold, later: Hold, run: RunState): string | undefined => {
  const late = expiredHoldOf([earlier, later], run);
  const since = late && leaseOf(late, run)?.grantedAt;
  if (!late || since === undefined) return undefined;
  return longestOf(faultsHoldingUp(processOf(late.contender), run), since, late.certainAt) > 0
    ? undefined
    : pauseBehindOverrun(late, run);
};
