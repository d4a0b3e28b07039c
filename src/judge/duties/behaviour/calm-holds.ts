/**
 * Selects the calm holds, which the rules in this folder may use as evidence. If a holder loses its
 * lock during a calm hold, only the lock itself can be to blame.
 */

import type { Round } from '../../../history/rounds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { HeldTurn } from '../../../history/turns.ts';
import {
  ASSUMED_LEASE,
  BUSY_DELAY,
  REACTION_TIME,
  renewalInterval,
} from '../../../model/tolerances.ts';

/**
 * Whether a query may concern the lock, for example by acquiring or releasing it. A `burst` counts,
 * because the proxy cannot tell what it says.
 */
export const mayConcernLock = ({ topic }: Exchange): boolean =>
  topic === 'lock' || topic === 'burst';

/**
 * Pauses and slow replies are checked only for the last lease period of the hold, which decides
 * whether the holder keeps its lock.
 */
const isCalm = ({ process, entered, exited }: HeldTurn, run: RunState): boolean => {
  const lease = run.lock.lease ?? run.lock.session ?? run.lock.hiddenLease ?? ASSUMED_LEASE;
  const to = exited?.at ?? NEVER;
  // One lease before the end, but not before the hold began. Both limits have a small margin.
  const from = Math.max(entered.at - REACTION_TIME, to - lease - BUSY_DELAY);
  // This is much shorter than the renewal interval, because a lock may time a query out long before
  // its next renewal is due.
  const harmlessDelay = renewalInterval(lease) / 2;
  const isSlow = ({ at, reply, listens, topic }: Exchange): boolean => {
    // A query that listens for a change, such as a blocking read, is meant to wait.
    if (listens) return false;
    // A missing reply counts only for a query about the lock.
    if (reply === undefined && topic !== 'lock') return false;
    return Math.min(reply?.at ?? NEVER, to) - at > harmlessDelay;
  };
  const endedBeforeAnyFault = run.faults.all.every(({ injectAt }) => injectAt > to);
  const pausedFor = run.pauses.timePausedWithProxy(process, from, to);
  return (
    endedBeforeAnyFault &&
    pausedFor < harmlessDelay &&
    !run.traffic.sentBy(process, from, to).some(isSlow)
  );
};

export const holdsIn = ({ from, to }: Round, run: RunState): HeldTurn[] =>
  run.turns.held.filter(({ entered }) => entered.at > from && entered.at < to);

export const calmHoldsIn = (round: Round, run: RunState): HeldTurn[] =>
  holdsIn(round, run).filter((turn) => turn.exited && isCalm(turn, run));
