/**
 * Selects the holds that the rules in this folder may use as evidence. A hold is one stay in the
 * critical section, and a round is one timed step of an experiment on the lock.
 *
 * A hold is "calm" if no fault, pause or slow server disturbed it. If a holder loses its lock
 * during a calm hold, only the lock itself can be to blame.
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
 * Whether a request may ask for the lock. The test's proxy gives each request a topic: `lock` if it
 * concerns the lock, and `burst` if it is in a protocol that the proxy cannot read.
 */
export const isAttempt = ({ topic }: Exchange): boolean => topic === 'lock' || topic === 'burst';

/**
 * Whether the hold, which lasted from `entered` to `exited`, was undisturbed. Pauses and slow
 * replies are checked only for its last lease period, which decides whether the holder keeps its
 * lock.
 */
const isCalm = ({ process, entered, exited }: HeldTurn, run: RunState): boolean => {
  // The lease is the key's time to live, the timeout of a session, or a time in the key's value.
  const lease = run.lock.lease ?? run.lock.session ?? run.lock.hiddenLease ?? ASSUMED_LEASE;
  const to = exited?.at ?? NEVER;
  // One lease before the end, but not before the hold began. Both limits have a small margin.
  const from = Math.max(entered.at - REACTION_TIME, to - lease - BUSY_DELAY);
  // This is much shorter than the renewal interval, because a lock may time a request out long
  // before its next renewal is due.
  const harmlessDelay = renewalInterval(lease) / 2;
  const isSlow = ({ at, reply, listens, topic }: Exchange): boolean => {
    // A request that listens for a change, such as a blocking read, is meant to wait.
    if (listens) return false;
    // A missing reply counts only for a request about the lock.
    if (reply === undefined && topic !== 'lock') return false;
    return Math.min(reply?.at ?? NEVER, to) - at > harmlessDelay;
  };
  const endedBeforeAnyFault = run.faults.all.every(({ injectAt }) => injectAt > to);
  // The time in which the holder's process, or the proxy, did not run.
  const pausedFor = run.pauses.timePausedWithProxy(process, from, to);
  return (
    endedBeforeAnyFault &&
    pausedFor < harmlessDelay &&
    !run.traffic.sentBy(process, from, to).some(isSlow)
  );
};

/** The holds that began during this round. */
export const holdsIn = ({ from, to }: Round, run: RunState): HeldTurn[] =>
  run.turns.held.filter(({ entered }) => entered.at > from && entered.at < to);

/** The holds that began during this round, have ended, and were not disturbed. */
export const calmHoldsIn = (round: Round, run: RunState): HeldTurn[] =>
  holdsIn(round, run).filter((turn) => turn.exited && isCalm(turn, run));
