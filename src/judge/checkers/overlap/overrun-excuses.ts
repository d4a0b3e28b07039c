/**
 * Decides whether an overrun is the doing of the test or of the machine, and so proves nothing
 * against the lock. For example, it is excused if a busy machine did not run the holder's process
 * for as long as the holder was late.
 *
 * Each excuse needs evidence in the history, and covers only a limited time. The functions return
 * it as a phrase for the report, or undefined if it does not apply.
 */

import type { Hold } from '../../../history/hold.ts';
import { lapseOf, timedExpiryOf } from '../../../history/loss.ts';
import { isFor } from '../../../history/meaning.ts';
import { overlongInWords } from '../../../history/overlong-fault.ts';
import type { RunState } from '../../../history/run-state.ts';
import { lengthWithin, NEVER } from '../../../history/time-span.ts';
import { processOf } from '../../../model/incarnation.ts';
import { duration } from '../../../model/phrases.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import {
  ASSUMED_LEASE,
  leastRemaining,
  OUTPUT_DELAY,
  renewalInterval,
  SAMPLING_DELAY,
  SHORTEST_GAP,
} from '../../../model/tolerances.ts';
import { metFault } from '../hold-ups.ts';
import { excuseOfApplication } from './application-overlaps.ts';
import { expiredLeaseStartOf } from './free-periods.ts';
import { excuseOfService } from './service-overlaps.ts';

/** A lease that ended during its hold. */
interface Overrun {
  readonly hold: Hold;
  readonly leaseStart: Nanos;
  readonly leaseEnd: Nanos;
  /** The last moment at which the holder was certainly in the critical section. */
  readonly until: Nanos;
}

/** Why the overrun of `earlier` does not count; undefined if it counts. */
export const excuseOfOverrun = (earlier: Hold, later: Hold, run: RunState): string | undefined => {
  const overlong = overlongFaultExcuse(earlier, later.enterAt, run);
  if (overlong !== undefined) return overlong;
  if (run.subject.kind === 'measured-application') return excuseOfApplication(earlier, later, run);
  if (run.subject.kind === 'observed-service') return excuseOfService(earlier, later, run);
  // Two cases have no excuse. For a self-driven program, the classification has already ruled out a
  // pause. And a fault that held the holder up is what the scenario tests.
  if (run.subject.isSelfDriven || metFault(earlier, run)) return undefined;
  // A hold ends when its holder reports the loss, and the test reads that report up to
  // `OUTPUT_DELAY` late. So a shorter overlap may not be real.
  if (
    earlier.lossReported &&
    earlier.certainAt - Math.max(earlier.enterAt, later.enterAt) < OUTPUT_DELAY
  ) {
    return `${earlier.contender} had just said that it had lost the lock. Report the loss some time before the lease can end`;
  }
  const overrun = overrunOf(earlier, later, run);
  return (
    slowMachineExcuse(overrun, run) ??
    detentionExcuse(overrun, run) ??
    unrecordedPauseExcuse(overrun, run)
  );
};

/**
 * A fault of the holder was meant to be brief, but lasted so long that it proves nothing against
 * the lock.
 */
const overlongFaultExcuse = (
  { contender, grant, keylessSince, enterAt }: Hold,
  until: Nanos,
  { faults, lock }: RunState,
): string | undefined => {
  const { timeout } = lock;
  if (timeout === undefined) return undefined;
  const faultsSinceAttempt = faults.disturbing(
    contender,
    'links',
    grant?.invokedAt ?? keylessSince ?? enterAt,
  );
  return faultsSinceAttempt.flatMap((fault) => overlongInWords(fault, timeout, until) ?? [])[0];
};

/**
 * Dates the holder's lease. Without a ttl, it ended at the latest when the other contender was
 * granted the lock.
 */
const overrunOf = (hold: Hold, later: Hold, run: RunState): Overrun => {
  const { grant, enterAt, certainAt } = hold;
  const { lease } = run.lock;
  // `timedExpiryOf` is the end of a lease that no server shows, if its length was measured before
  // the run.
  const lostAt = Math.min(later.grant?.okAt ?? later.enterAt, timedExpiryOf(hold, run));
  if (lease === undefined) {
    return { hold, leaseStart: grant?.okAt ?? enterAt, leaseEnd: lostAt, until: certainAt };
  }
  // A holder without a grant entered after its lease had expired, so it was late only until it
  // entered.
  const leaseEnd = grant
    ? Math.min(grant.leaseEnd, lostAt, lapseOf(hold, run))
    : (expiredLeaseStartOf(hold, run) ?? enterAt) + lease;
  return {
    hold,
    leaseStart: Math.max(leaseEnd - lease, grant?.start ?? -NEVER),
    leaseEnd,
    until: grant ? certainAt : enterAt,
  };
};

/** All contenders use the same lock, so one extension shows that all of them renew. */
const renews = ({ lock, turns }: RunState): boolean => lock.renews || turns.hasExtensions;

/**
 * How long a pause must be to explain that a holder was late by this much. A lock without a ttl can
 * end as soon as one heartbeat of its session is missed.
 */
const explainingPauseOf = (lateBy: Nanos, { lock: { lease, session } }: RunState): Nanos => {
  if (lease !== undefined) return lateBy;
  if (session !== undefined) return renewalInterval(session);
  return Math.min(lateBy, renewalInterval(ASSUMED_LEASE));
};

/**
 * The machine held the holder up for about as long as it was late. Or it held the holder or the
 * proxy up when the last renewal was due, which some locks send only shortly before the end.
 */
const slowMachineExcuse = (
  { hold: { contender }, leaseStart, leaseEnd, until }: Overrun,
  run: RunState,
): string | undefined => {
  const { lease } = run.lock;
  // An idle pause used little CPU time, so the holder's own work did not cause it. Pauses below
  // `SHORTEST_GAP` are not recorded, so that much is added.
  const pausedFor = run.pauses.longestIdle(contender, leaseStart, until);
  const interval = renews(run) && lease !== undefined ? renewalInterval(lease) : NEVER;
  const explainsIt =
    pausedFor + SHORTEST_GAP >= explainingPauseOf(until - leaseEnd, run) ||
    run.pauses.longestIdle(contender, leaseStart, leaseEnd) > interval;
  if (pausedFor > 0 && explainsIt) {
    return `the machine was too slow: ${contender} did not run for ${duration(nanosToMillis(pausedFor))}`;
  }
  const heldUpFor = run.pauses
    .ofMachine(contender)
    .reduce((sum, pause) => sum + lengthWithin(pause, leaseEnd - interval, leaseEnd), 0);
  // A query has no meaning if none of its kind has had an effect, like a first renewal that is late.
  const wasRenewing = run.traffic
    .lockQueriesOf(processOf(contender), leaseEnd - interval, until)
    .some((query) => isFor('renew', query) || query.meaning === undefined);
  return wasRenewing && heldUpFor > interval / 4
    ? `the machine was too slow: ${contender} or the proxy did not run when its lease was to be renewed`
    : undefined;
};

/**
 * The lock is not renewed, and the test itself kept the holder inside for as long as it was late.
 */
const detentionExcuse = (
  { hold, leaseStart, leaseEnd, until }: Overrun,
  run: RunState,
): string | undefined => {
  const { lease, session = NEVER } = run.lock;
  // Some scenarios keep a holder inside on purpose, to see whether it leaves by itself when it
  // cannot reach its servers. They expect the reference lock to fail, and mark that as avoidable.
  // The detention is then no excuse.
  const reference = run.begin.reference?.expectation;
  const isCutOff = run.faults.disturbing(hold.contender, 'servers', leaseEnd, leaseEnd).length > 0;
  if (isCutOff && reference?.kind === 'violations' && reference.avoidable) return undefined;
  // A detention ends at `NEVER` if the test never let the holder go.
  const { detained } = hold.turn;
  const detainedFor =
    detained && detained.to < NEVER ? lengthWithin(detained, leaseStart, until) : 0;
  // A lock without a ttl that ended within half of its session did not simply run out, so the
  // detention does not explain its end.
  const endsUnrenewed =
    !renews(run) && (lease !== undefined || leaseEnd - leaseStart > leastRemaining(session));
  return endsUnrenewed && detainedFor > 0 && detainedFor + SHORTEST_GAP >= until - leaseEnd
    ? `the test kept ${hold.contender} inside until its lease was over. Try a longer --ttl`
    : undefined;
};

/**
 * Some systems do not tell whether a separate program could run. A short overrun may then be the
 * machine's doing. A longer pause would also have stopped the test's process that drives the
 * program, which records its own pauses everywhere.
 */
const unrecordedPauseExcuse = (
  { hold, leaseEnd, until }: Overrun,
  { begin, turns }: RunState,
): string | undefined => {
  const areAllPausesRecorded = begin.allGaps;
  if (areAllPausesRecorded || until - leaseEnd > SAMPLING_DELAY) return undefined;
  // The excuse is only for separate programs. A holder whose lease the test extends, or that
  // releases its lock while it is inside, runs in the test's own process, whose pauses are
  // recorded.
  const isExtended = turns.all.some(
    ({ asker, isExtendedOnDemand }) => isExtendedOnDemand && asker === hold.contender,
  );
  return isExtended || (hold.grant?.releaseConfirmedAt ?? until) < until
    ? undefined
    : 'nothing was done to the holder: the machine was too slow, or hold is longer than the ttl';
};
