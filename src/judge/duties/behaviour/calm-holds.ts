/** Finds the holds of a probe that nothing has disturbed: no fault, no pause and no slow server. */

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

/** A request that may ask for the lock, in a known protocol or an unknown one. */
export const isAttempt = ({ topic }: Exchange): boolean => topic === 'lock' || topic === 'burst';

/**
 * Only the last lease of a hold decides whether the holder keeps its lock. A lock may time a
 * request out long before its next renewal is due.
 */
const isCalm = ({ process, entered, exited }: HeldTurn, run: RunState): boolean => {
  const lease = run.lock.lease ?? run.lock.session ?? run.lock.hiddenLease ?? ASSUMED_LEASE;
  const to = exited?.at ?? NEVER;
  const from = Math.max(entered.at - REACTION_TIME, to - lease - BUSY_DELAY);
  const harmless = renewalInterval(lease) / 2;
  const isSlow = ({ at, reply, listens, topic }: Exchange): boolean =>
    !listens &&
    (reply !== undefined || topic === 'lock') &&
    Math.min(reply?.at ?? NEVER, to) - at > harmless;
  return (
    run.faults.all.every(({ injectAt }) => injectAt > to) &&
    run.pauses.withTap(process, from, to) < harmless &&
    !run.traffic.sentBy(process, from, to).some(isSlow)
  );
};

export const holdsIn = ({ from, to }: Round, run: RunState): HeldTurn[] =>
  run.turns.held.filter(({ entered }) => entered.at > from && entered.at < to);

export const calmHoldsIn = (round: Round, run: RunState): HeldTurn[] =>
  holdsIn(round, run).filter((turn) => turn.exited && isCalm(turn, run));
