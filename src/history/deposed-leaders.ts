/**
 * Finds the leaders from which a fault has taken the lead, and says by when they must have stepped
 * down. Until that deadline, two leaders are a limit of any election. After it, they are a bug.
 */

import { effectsOf } from '../model/fault-kinds.ts';
import { processOf } from '../model/incarnation.ts';
import { millisToNanos, type Nanos } from '../model/time.ts';
import { BUSY_DELAY, timeToLearnOfLoss } from '../model/tolerances.ts';
import type { FaultSpan } from './fault-spans.ts';
import type { Hold } from './hold.ts';
import type { RunState } from './run-state.ts';
import { NEVER } from './time-span.ts';

export interface DeposedLeader {
  readonly instance: string;
  readonly fault: FaultSpan;
  /** Its last work before the fault. */
  readonly lastHold: Hold;
  /** The first work of the instance that took over. */
  readonly takeover: Hold;
}

export const instanceOf = ({ contender }: Hold): string => processOf(contender);

export const hasDiedSince = (hold: Hold, until: Nanos, { turns }: RunState): boolean => {
  const death = turns.firstDeathAfter(instanceOf(hold), hold.enterAt);
  return death !== undefined && death.at <= until;
};

/** The instance that worked last before the fault, if it was hit and another one took over. */
const deposedBy = (fault: FaultSpan, run: RunState): DeposedLeader[] => {
  const lastHold = run.holds.all.findLast(({ enterAt }) => enterAt <= fault.injectAt);
  if (!lastHold) return [];
  const instance = instanceOf(lastHold);
  if (!run.faults.disturbing(instance, 'servers').includes(fault)) return [];
  // An instance whose work ended at most one work interval ago may still have been active.
  const justBeforeFault =
    fault.injectAt - millisToNanos(run.subject.timing?.interval ?? 0) - BUSY_DELAY;
  const takeover = run.holds.all.find(
    (hold) =>
      instanceOf(hold) !== instance &&
      hold.key === lastHold.key &&
      (hold.end === 'open' || hold.endAt > justBeforeFault) &&
      !hasDiedSince(hold, fault.injectAt, run),
  );
  // If another instance was at work before the fault too, neither is known to have been the leader.
  return takeover && takeover.enterAt > fault.injectAt
    ? [{ instance, fault, lastHold, takeover }]
    : [];
};

/** In the order of their faults. Some of these instances may have died since. */
export const deposedLeadersIn = (run: RunState): DeposedLeader[] =>
  run.subject.leadership.mustStepDown
    ? run.faults.all.flatMap((fault) => deposedBy(fault, run))
    : [];

/**
 * Whether the election is back to normal although this fault is not healed. A dead primary stays
 * down after a failover, because it could come back as a second primary.
 */
export const needsNoHealing = ({ kind, nodes }: FaultSpan, { servers }: RunState): boolean => {
  const { killsContender, sparesLock, cutsReplication, handsOver, losesKeys } = effectsOf(kind);
  const leavesOtherServers = losesKeys && nodes.length < servers.nodes.length;
  return Boolean(
    killsContender || sparesLock || cutsReplication || handsOver || leavesOtherServers,
  );
};

/**
 * When the faults that began before `at` were over, and any new primary was promoted. `NEVER` if
 * one of them still acts at `at`. A fault that needs no healing is over as soon as it has taken
 * effect.
 */
export const faultsEndedAt = (at: Nanos, run: RunState): Nanos => {
  const endOf = (fault: FaultSpan): Nanos => {
    if (fault.healedAt <= at) return fault.healedAt;
    return fault.healAt > at && needsNoHealing(fault, run) ? fault.provedAt : NEVER;
  };
  const faults = run.faults.all.filter(({ injectAt }) => injectAt <= at);
  return Math.max(run.servers.promotion?.at ?? 0, ...faults.map(endOf));
};

/**
 * The time by which the old leader must know that it has lost the lead. Only the faults that began
 * before `at` count, and the longest pause of its process extends the deadline.
 */
export const stepDownDeadline = (
  { instance, takeover }: DeposedLeader,
  at: Nanos,
  run: RunState,
): Nanos => {
  const from = Math.max(faultsEndedAt(at, run), takeover.enterAt);
  const deadline = from + timeToLearnOfLoss(run.lock.lease ?? run.lock.session);
  return from === NEVER ? NEVER : deadline + run.pauses.longest(instance, from, deadline);
};
