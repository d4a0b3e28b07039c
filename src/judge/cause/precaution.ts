/** Finds the precaution that would have prevented an overlap in which the lock broke no duty. */

import { leaseOf } from '../../history/held-key.ts';
import type { Hold } from '../../history/holds.ts';
import { NEVER } from '../../history/time-span.ts';
import type { PrecautionName } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/life.ts';
import type { Nanos } from '../../model/time.ts';
import { renewalInterval } from '../../model/tolerances.ts';
import { hasWatchedLease, holdUpsOf } from '../checkers/overlap/application-overlaps.ts';
import type { DiagnosedOverlap } from './cause.ts';
import type { Facts } from './facts.ts';

/**
 * Undefined if the history shows no missing precaution: for example, the lock renews, and stopped
 * without a fault.
 */
export const precautionBehind = (
  finding: DiagnosedOverlap,
  facts: Facts,
): PrecautionName | undefined => {
  const { cause, overlap } = finding;
  if (cause.kind === 'late-entry' || cause.kind === 'expired-grant') return 'no-validity-check';
  const { application, witness } = facts.run.begin;
  const isLateEntry = (hold: Hold): boolean =>
    (application ? hasWatchedLease(hold, facts.run) : witness !== undefined) &&
    (leaseOf(hold, facts.run)?.end ?? NEVER) <= hold.enterAt;
  if (finding.class === 'overrun' && [overlap.earlier, overlap.later].some(isLateEntry)) {
    return 'no-validity-check';
  }
  if (application) return finding.class === 'overrun' ? ofApplication(finding, facts) : undefined;
  if (cause.kind === 'self-driven' && finding.class === 'overrun') {
    return afterLapse(finding, overlap.later.enterAt, facts);
  }
  if (cause.kind !== 'overrun') return undefined;
  const { hold, grant } = cause.earlier;
  const { lease = 0 } = facts.run.lock;
  // Most of the lease had gone before the work began, and a whole lease would have been enough.
  const isLate =
    grant.firstLeaseEnd - hold.enterAt < lease / 2 && hold.certainAt - hold.enterAt < lease;
  if (hold.enterAt >= cause.lostAt || (isLate && !facts.renews)) return 'no-validity-check';
  return cause.serverFreeze ? 'no-lost-signal' : afterLapse(finding, cause.lostAt, facts);
};

/**
 * The measured lease is the evidence that a lock has run out. A holder that was cut off was
 * running, and could have watched the time.
 */
const ofApplication = (
  { overlap: { earlier, later } }: DiagnosedOverlap,
  { run }: Facts,
): PrecautionName | undefined => {
  const holdUps = holdUpsOf(earlier, later, run);
  if (holdUps.length > 0) {
    return holdUps.every(({ kind }) => effectsOf(kind).cutsLinks) ? 'no-lost-signal' : undefined;
  }
  const { session } = run.lock;
  if (session === undefined) return undefined;
  if (run.faults.all.length === 0) return 'no-renewal';
  return hasLostRenewal(earlier, later.enterAt, renewalInterval(session), run)
    ? 'no-lost-signal'
    : undefined;
};

/**
 * A fault broke the connections of a running holder. Its lock kept rivals out for `grace` longer,
 * so the fault has ended only the renewal.
 */
const hasLostRenewal = (
  { contender, enterAt }: Hold,
  lostAt: Nanos,
  grace: Nanos,
  { faults, pauses }: Facts['run'],
): boolean => {
  const copy = processOf(contender);
  const obstacles = faults
    .disturbing(copy, 'servers', enterAt, lostAt)
    .filter(({ kind }) => isBlocking(kind));
  const ofOwnLinks = faults.disturbing(copy, 'links', enterAt, lostAt);
  // A rival can ask only once the servers are back.
  const wasOutlived = obstacles.every(
    (fault) => lostAt - (ofOwnLinks.includes(fault) ? fault.injectAt : fault.healAt) > grace,
  );
  return obstacles.length > 0 && wasOutlived && pauses.longest(copy, enterAt, lostAt) < grace;
};

/** The holder entered in time, and its lock ended at `lostAt`. */
const afterLapse = (
  { overlap: { earlier } }: DiagnosedOverlap,
  lostAt: Nanos,
  facts: Facts,
): PrecautionName | undefined => {
  const { timeout, hiddenLease } = facts.run.lock;
  const obstacles = facts.run.faults.disturbing(
    earlier.contender,
    'servers',
    earlier.enterAt,
    lostAt,
  );
  const needsRenewal = !facts.renews && (timeout !== undefined || hiddenLease !== undefined);
  // No renewal passes a fault that lasts until the lease ends.
  if (
    needsRenewal &&
    !obstacles.some((fault) => isBlocking(fault.kind) && fault.healedAt >= lostAt)
  ) {
    return 'no-renewal';
  }
  return obstacles.length > 0 || earlier.lossReported ? 'no-lost-signal' : undefined;
};

const isBlocking = (kind: string): boolean => !effectsOf(kind).delaysLinks;
