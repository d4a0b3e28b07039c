/**
 * Checks that two leaders do not last. Every election has two while a fault keeps the old one from
 * learning of its loss. If both still lead long after that fault, the old one has a bug. The rule
 * reads only the work, so it holds on any kind of server.
 */

import {
  type DeposedLeader,
  deposedLeadersIn,
  faultsEndedAt,
  hasDiedSince,
  instanceOf,
  stepDownDeadline,
} from '../../history/deposed-leaders.ts';
import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Moment } from '../../history/time-span.ts';
import { span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import { type Accusation, faultLine, healLine } from './proof.ts';

const startOf = ({ enterAt, enterLine }: Hold): Moment => ({ at: enterAt, line: enterLine });

/**
 * When the instance last showed that it takes itself for the leader. Old work may take any time to
 * finish, so only its start counts. But if a log shows only elections, one hold is a whole term,
 * and the instance claims the lead until that hold ends.
 */
const claimOf = (hold: Hold, run: RunState): Moment =>
  run.subject.leadership.showsOnlyElections
    ? { at: hold.certainAt, line: hold.certainLine }
    : startOf(hold);

/**
 * Whether one hold began well before the other ended, which a handover between them cannot explain.
 */
const areSideBySide = (one: Hold, other: Hold): boolean => {
  const [first, second] = one.enterAt < other.enterAt ? [one, other] : [other, one];
  return one.key === other.key && first.certainAt - second.enterAt > RECORDING_LAG;
};

/** Whether the servers show this instance as the leader, so that the other one is at fault. */
const isElected = (hold: Hold, at: Nanos, { entries }: RunState): boolean =>
  entries.ofKey(hold.turn.key, at)[0]?.owner === instanceOf(hold);

const accusationOf = (
  { instance, fault, lastHold, takeover }: DeposedLeader,
  [stale, rightful]: readonly [Hold, Hold],
  run: RunState,
): Accusation => {
  const { at } = claimOf(stale, run);
  const isHoldWholeTerm = run.subject.leadership.showsOnlyElections;
  const claimLine = (hold: Hold): ProofLine => ({
    ...claimOf(hold, run),
    actor: instanceOf(hold),
    text: isHoldWholeTerm ? 'still leads' : 'begins new work',
  });
  return {
    name: 'continuity:stale-leader',
    contenders: [instance],
    key: stale.turn.key,
    text: `${instanceOf(takeover)} took the lead from ${instance} after "${fault.words}". ${instance} still ${isHoldWholeTerm ? 'led' : 'began new work'} beside ${instanceOf(rightful)} when all faults had been over for ${span(faultsEndedAt(at, run), at)}.`,
    proof: [
      { ...startOf(lastHold), actor: instance, text: 'works as the leader' },
      faultLine(fault),
      { ...startOf(takeover), actor: instanceOf(takeover), text: 'takes the lead' },
      ...healLine(fault, at),
      claimLine(rightful),
      { ...claimLine(stale), outcome: 'although it has lost the lead' },
    ],
  };
};

const staleLeader = (deposed: DeposedLeader, run: RunState): Accusation | undefined => {
  const { instance, lastHold } = deposed;
  const lateHolds = run.holds.all.filter((hold) => {
    const { at } = claimOf(hold, run);
    return at > stepDownDeadline(deposed, at, run) && !hasDiedSince(lastHold, at, run);
  });
  const holdsOfOthers = lateHolds.filter((hold) => instanceOf(hold) !== instance);
  for (const stale of lateHolds.filter((hold) => instanceOf(hold) === instance)) {
    // An old leader that has stepped down may be elected again, but it then leads alone.
    const rightful = holdsOfOthers.find((other) => areSideBySide(stale, other));
    if (!rightful || isElected(stale, claimOf(stale, run).at, run)) continue;
    const faultEnds = [stale, rightful].map((hold) => faultsEndedAt(claimOf(hold, run).at, run));
    // Both claims must follow the same faults. A further fault between them may have moved the lead
    // again.
    if (faultEnds[0] === faultEnds[1]) return accusationOf(deposed, [stale, rightful], run);
  }
  return undefined;
};

export function* stepDownInTime(run: RunState): Generator<Accusation | undefined> {
  // Start with the latest fault, because the last fault before a takeover has caused the takeover.
  for (const deposed of deposedLeadersIn(run).toReversed()) yield staleLeader(deposed, run);
}
