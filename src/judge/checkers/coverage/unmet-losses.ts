/**
 * Finds holders that lost their lock and worked on, although no second holder entered. Others could
 * have entered, and only luck kept them out, so the check `coverage` does not let such a run pass.
 * The loss is called "unmet" because no rival met the holder.
 */

import { leaseEndAt } from '../../../history/grant.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import type { Loss } from '../../../history/loss.ts';
import { earlyLossOf, lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import type { Expectation } from '../../../model/expectation.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list, span } from '../../../model/phrases.ts';
import { ROUND_TRIP, TIME_TO_LEAVE } from '../../../model/tolerances.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { MOST_FINDINGS } from '../first-findings.ts';
import { hasCountingOverlap, isOverlap, type LossFinding } from '../hold-findings.ts';
import { pauseBehindOverrun } from '../overlap/service-overlaps.ts';
import { allowsOverrun } from './outlived-leases.ts';

const findingsOfCheck = (check: string, results: readonly CheckResult[]): readonly Finding[] =>
  results.flatMap(({ name, findings }) => (name === check ? findings : []));

const lossFinding = (
  { key, contender, enterLine, certainAt, certainLine }: Hold,
  { at, line }: Loss,
  text: string,
): Finding => ({
  check: 'coverage',
  text,
  key,
  contenders: [contender],
  from: at,
  to: certainAt,
  lines: [enterLine, line, certainLine],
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

/**
 * The unmet losses of a lock whose grants are recorded. They are superfluous if a lost lock caused
 * an overlap, or if nobody could get the lock anyway.
 */
export const unmetLossesOfGrants = (
  run: RunState,
  before: readonly CheckResult[],
): readonly Finding[] => {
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
    .filter((finding) => !standstills.some((standstill) => isMostlyDuring(finding, standstill)))
    .slice(0, MOST_FINDINGS);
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
