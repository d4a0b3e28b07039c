/**
 * Finds holders that lost their lock and worked on, although no second holder entered. Others could
 * have entered, and only luck kept them out, so the check `coverage` does not let such a run pass.
 * The loss is called "unmet" because no rival met the holder. Either its key was gone while its
 * lease ran, or the scenario tests the end of a lease, and the holder worked past that end.
 */

import { leaseEndAt, possibleLeaseEnd } from '../../../history/grant.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import { earlyLossOf, lastSeenAlive, lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Moment } from '../../../history/time-span.ts';
import { blockersOf, hasOneHolder } from '../../../model/contract.ts';
import type { Expectation } from '../../../model/expectation.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list, span } from '../../../model/phrases.ts';
import { millisToNanos } from '../../../model/time.ts';
import {
  OUTPUT_DELAY,
  ROUND_TRIP,
  SERVER_DELAY,
  TIME_TO_LEAVE,
} from '../../../model/tolerances.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { MOST_FINDINGS } from '../checker.ts';
import { hasCountingOverlap, isOverlap, type LossFinding } from '../hold-findings.ts';
import { pauseBehindOverrun } from '../overlap/service-overlaps.ts';

/**
 * The test looks for a lock's own renewals on the servers at intervals of this share of a lease.
 * The known end of a lease may be that much too early, unless it was read at the end of the hold.
 */
const OBSERVATION_INTERVAL = 1 / 4;

const findingsOfCheck = (check: string, results: readonly CheckResult[]): readonly Finding[] =>
  results.flatMap(({ name, findings }) => (name === check ? findings : []));

const lossFinding = (
  { key, contender, enterLine, certainAt, certainLine }: Hold,
  { at, line }: Pick<Moment, 'at'> & Partial<Moment>,
  text: string,
): Finding => ({
  check: 'coverage',
  text,
  key,
  contenders: [contender],
  from: at,
  to: certainAt,
  lines: [enterLine, ...(line === undefined ? [] : [line]), certainLine],
  counts: true,
});

const lossOfGrant = (hold: Hold, run: RunState): LossFinding | undefined => {
  const { contender, key, grant, lossReported, endAt, certainAt, certainLine } = hold;
  const loss = earlyLossOf(hold, run);
  if (!grant || !loss) return undefined;
  // The key may have gone before the holder entered.
  const unprotectedSince = Math.max(loss.at, hold.enterAt);
  const hasLeftInTime = lossReported && endAt - unprotectedSince <= TIME_TO_LEAVE;
  // Unless the holder was certainly still inside, its own release may have removed the key.
  const mayHaveLeftBefore = certainLine < loss.line || certainAt < loss.at;
  if (hasLeftInTime || mayHaveLeftBefore) return undefined;
  const how = loss.promoted
    ? `${list(loss.without)} had become the primary without its key`
    : `its key was gone from ${list(loss.without)}`;
  const text = `${contender} lost ${key} while its lease ran: ${how}. It was inside for another ${span(unprotectedSince, certainAt)}, and only luck kept everybody else out. Treat it as an overlap.`;
  return {
    ...lossFinding(hold, loss, text),
    loss: { ...loss, hold, grant, leaseEnd: leaseEndAt(grant, loss.at) },
  };
};

/** They are superfluous if a lost lock caused an overlap, or if nobody could get the lock anyway. */
const earlyLossesIn = (run: RunState, before: readonly CheckResult[]): Finding[] => {
  const overlaps = findingsOfCheck('mutual-exclusion', before);
  // An overrun follows from the regular end of a lease, and not from an early loss.
  const hasLossCausedOverlap = overlaps.some(
    (overlap) => overlap.counts && overlap.class !== 'overrun',
  );
  if (allowsOverlaps(run.begin.expectation) || hasLossCausedOverlap) return [];
  // A hold that has met a rival is reported as an overlap. An overlap without a class is not
  // certain, so it does not count here.
  const overlappingEnterLines = new Set(
    overlaps
      .filter(isOverlap)
      .flatMap(({ class: name, overlap }) =>
        name ? [overlap.inside.enterLine, overlap.entering.enterLine] : [],
      ),
  );
  const standstills = findingsOfCheck('liveness', before).filter(({ counts }) => counts);
  return run.holds.all
    .flatMap((hold) =>
      overlappingEnterLines.has(hold.enterLine) ? [] : (lossOfGrant(hold, run) ?? []),
    )
    .filter((finding) => !standstills.some((standstill) => isMostlyDuring(finding, standstill)));
};

/** A holder works until it reports its loss, and the watch shows exactly when its key has expired. */
const lateSignalOf = (hold: Hold, run: RunState): Finding | undefined => {
  const { contender, key, lossReported, endAt } = hold;
  const loss = lossReported ? lossOf(hold, run) : undefined;
  if (loss?.how !== 'expired') return undefined;
  // A pause earlier in the lease delays the holder's timer too.
  const paused = run.pauses.timePausedWithProxy(processOf(contender), hold.enterAt, endAt);
  if (endAt - loss.at <= OUTPUT_DELAY + paused) return undefined;
  const text = `${contender} reported the loss of ${key} only ${span(loss.at, endAt)} after its lease had ended, and only luck kept everybody else out. Stop the work before the lease can end.`;
  return { ...lossFinding(hold, loss, text), to: endAt };
};

/** With long work, a holder must neither work past its lease, nor be stopped long before its end. */
const unfitLeaseOf = (hold: Hold, run: RunState): Finding | undefined => {
  const { contender, key, grant, enterAt, certainAt, endAt, endLine, leaseEnd: endAtExit } = hold;
  const { longWork, ttl = 0 } = run.begin;
  // If a rival is inside, the check `mutual-exclusion` reports the overlap.
  if (!grant || blockersOf(run.contract, hold, run.holds.between(key, endLine)).length > 0) {
    return undefined;
  }
  // A lock may renew its lease without reporting it, so the lease lasted at least until its key was
  // last seen.
  const leaseEnd =
    endAtExit ?? Math.max(possibleLeaseEnd(grant, certainAt), lastSeenAlive(hold, run));
  const isExact = endAtExit !== undefined;
  const tolerance = Math.max(
    millisToNanos(ttl) * OBSERVATION_INTERVAL,
    longWork ? 0 : SERVER_DELAY,
  );
  const to = isExact ? endAt : certainAt;
  if (to - leaseEnd > (isExact ? 0 : tolerance)) {
    const text = `${contender} worked for ${span(enterAt, to)}, and its lease of ${key} had ended ${isExact ? 'at least ' : ''}${span(leaseEnd, to)} before: nothing renewed it, and only luck kept everybody else out. Renew the lease, and stop the work when it ends.`;
    return { ...lossFinding(hold, { at: leaseEnd }, text), to };
  }
  const wasStoppedEarly = longWork && hold.lossReported && !isExact && leaseEnd - endAt > tolerance;
  if (!wasStoppedEarly || earlyLossOf(hold, run)) return lateSignalOf(hold, run);
  const text = `${contender} had to stop its work after ${span(enterAt, endAt)}: its lock said that it had lost ${key}, and still had it. So no work outlasted a lease. Check how the lock renews its lease.`;
  return { ...lossFinding(hold, { at: enterAt }, text), from: endAt, to: endAt };
};

/** The unmet losses of a lock whose grants are recorded. */
export const unmetLossesOfGrants = (run: RunState, before: readonly CheckResult[]): Finding[] => {
  const { longWork, expectation, reference } = run.begin;
  const testsEndOfLease =
    (longWork || (reference && isAvoidableOverrun(reference.expectation))) &&
    !allowsOverrun(expectation) &&
    !hasCountingOverlap(before);
  return [
    ...earlyLossesIn(run, before),
    ...(testsEndOfLease ? run.holds.all.flatMap((hold) => unfitLeaseOf(hold, run) ?? []) : []),
  ].slice(0, MOST_FINDINGS);
};

const lossOfWork = (hold: Hold, run: RunState): Finding | undefined => {
  const { contender, key, end, enterAt, certainAt } = hold;
  // Only an `exit` proves that the program had worked until then.
  const loss = end === 'exit' && !hold.abandoned ? lossOf(hold, run) : undefined;
  // The line of its `exit` may be read after its own release, which is no loss.
  const isRelease = loss?.how === 'removed' && loss.entry?.ended?.by === processOf(contender);
  // A key with several holders has no one owner, so its end need not be this holder's loss.
  const isShared = loss?.entry !== undefined && !hasOneHolder(run.contract);
  if (!loss || isRelease || isShared) return undefined;
  const hasLeftAtOnce = loss.at + ROUND_TRIP >= certainAt;
  if (hasLeftAtOnce) return undefined;
  // For a service that is tested unchanged, the finding also says whether its lease ran out.
  const isService = Boolean(run.subject.witness);
  if (!isService) {
    const text = `${contender} lost the lock of ${key} while it worked: its key was gone after ${span(enterAt, loss.at)}. It worked for another ${span(loss.at, certainAt)}, and only luck kept everybody else out. Treat it as an overlap.`;
    return lossFinding(hold, loss, text);
  }
  const grantedAt = leaseOf(hold, run)?.grantedAt ?? enterAt;
  const hasRunOut = loss.how === 'expired' || loss.how === 'lapsed';
  const text = `${contender} held ${key} for ${span(grantedAt, certainAt)}, and ${hasRunOut ? 'its lease ended' : 'its key was gone'} after ${span(grantedAt, loss.at)}. Only luck kept everybody else out.`;
  const why = hasRunOut ? pauseBehindOverrun(hold, run) : undefined;
  if (why !== undefined) return { ...lossFinding(hold, loss, text), counts: false, why };
  return lossFinding(
    hold,
    loss,
    `${text} ${hasRunOut ? 'Renew the lease, or make it longer.' : 'Treat it as an overlap.'}`,
  );
};

/**
 * The unmet losses of programs that report only their work. An overlap that counts makes these
 * findings superfluous, and so does a run that allows one.
 */
export const unmetLossesOfWork = (
  run: RunState,
  before: readonly CheckResult[],
): readonly Finding[] => {
  const { expectation } = run.begin;
  if (hasCountingOverlap(before) || allowsOverlaps(expectation) || allowsOverrun(expectation)) {
    return [];
  }
  return run.holds.all.flatMap((hold) => lossOfWork(hold, run) ?? []).slice(0, MOST_FINDINGS);
};

/**
 * Whether the standstill lasted for most of the time in which a rival could have entered beside the
 * holder.
 */
const isMostlyDuring = (loss: Finding, standstill: Finding): boolean => {
  const { from = 0, to = from } = loss;
  return 2 * (Math.min(to, standstill.to ?? 0) - Math.max(from, standstill.from ?? 0)) > to - from;
};

/** Whether the run allows overlaps during a running lease, without requiring any violation. */
const allowsOverlaps = (expectation: Expectation): boolean =>
  expectation.kind === 'any' ||
  (expectation.kind === 'violations' &&
    expectation.required.length === 0 &&
    expectation.allowed.some(
      (violation) => violation.check === 'mutual-exclusion' && violation.class !== 'overrun',
    ));

/**
 * Whether the reference lock outlives its lease in this scenario, although a better lock would not.
 */
const isAvoidableOverrun = (expectation: Expectation): boolean =>
  expectation.kind === 'violations' &&
  expectation.avoidable === true &&
  expectation.required.some((violation) => violation.class === 'overrun');

/**
 * Whether the run may have an overrun. The scenario may allow any outcome or that violation, or the
 * user may have `accepted` it as a known failure. A violation without a class stands for every kind
 * of overlap.
 */
const allowsOverrun = (expectation: Expectation): boolean =>
  expectation.kind === 'any' ||
  (expectation.kind === 'violations' &&
    [...expectation.allowed, ...(expectation.accepted?.violations ?? [])].some(
      (violation) =>
        violation.check === 'mutual-exclusion' && (violation.class ?? 'overrun') === 'overrun',
    ));
