/**
 * Finds a waiter that has set the free key without noticing, and then waits for its own key. That
 * is a bug only if no fault hid the reply. Otherwise a lock may leave such a key to expire.
 */

import type { Entry } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import {
  BUSY_DELAY,
  REACTION_TIME,
  RECORDING_LAG,
  ROUND_TRIP,
  renewalInterval,
} from '../../model/tolerances.ts';
import { type Accusation, asDecidingWrite, changeLine, exchangeLine } from './proof.ts';

/**
 * Whether a fault or a long pause may have made the attempt run out of time, or have kept its work
 * from beginning.
 */
const wasHindered = ({ owner = '', created, from }: Entry, to: Nanos, run: RunState): boolean =>
  run.faults.all.some(({ kind, injectAt, healAt }) => {
    const { atQuery, cutsLinks } = effectsOf(kind);
    // Only the faults `late-request` and `late-reply` have both effects.
    const delaysOneQuery = atQuery && cutsLinks;
    const keyLifetime = to - from;
    const isBriefDelay = delaysOneQuery && healAt - injectAt < renewalInterval(keyLifetime);
    // A fault that ended just before the key was set may still have used up the attempt's time,
    // unless it was only a brief delay.
    const aftermath = isBriefDelay ? 0 : BUSY_DELAY;
    return injectAt < to && healAt > created.earliestAt - aftermath;
  }) || run.pauses.timePausedWithProxy(owner, from, to) > (to - from) / 2;

export const unnoticedGrant = (entry: Entry, run: RunState): Accusation | undefined => {
  const { owner, key, created, from } = entry;
  const { exchange } = created;
  const { begin, subject, contract, servers, traffic, turns } = run;
  const to = Math.min(entry.to, run.entries.end) - RECORDING_LAG;
  const locksEachPieceOfWork = !subject.isSelfDriven || subject.locksEachPieceOfWork;
  // Only with a plain lock does one new key mean that its owner should now enter.
  const isPlainLock =
    hasOneHolder(contract) &&
    servers.grantsNeeded === 1 &&
    !begin.staysWhenFree &&
    locksEachPieceOfWork;
  if (!isPlainLock || owner === undefined || created.what !== 'created' || created.queued)
    return undefined;
  // The query set the key, and yet got a prompt reply that looks like a refusal. For example,
  // GETSET answers `nil` when it creates a key.
  if (!exchange?.reply?.refused || exchange.reply.at - exchange.at > REACTION_TIME)
    return undefined;
  if (to - from < BUSY_DELAY || wasHindered(entry, to, run)) return undefined;
  const isUsed = turns.held.some(
    (turn) => turn.key === key && turn.entered.at < to && (turn.exited?.at ?? to) > from,
  );
  // The owner asked again well after it had set the key, so it did not know that it had the lock.
  const laterRefusal = traffic
    .lockQueriesOf(owner, from + BUSY_DELAY, to)
    .findLast(({ reply, unlocks }) => reply?.refused && !unlocks);
  if (isUsed || !laterRefusal) return undefined;
  const previousQuery = traffic
    .lockQueriesOf(owner, from - BUSY_DELAY, from + ROUND_TRIP)
    .findLast(({ line }) => line < exchange.line);
  return {
    name: 'residue:failed-attempt',
    title: 'A waiter sets the free key without noticing, and then waits for it',
    contenders: [owner],
    key,
    text: `${owner} created ${key}, and took the reply for a refusal. That key kept everybody out for ${span(from, to)}, while nobody held the lock and no fault was active.`,
    advice:
      'The key may vanish between two requests of an attempt. Take the lock in a single request, whose reply says whether it has set the key.',
    proof: [
      ...(previousQuery ? [exchangeLine(previousQuery)] : []),
      asDecidingWrite(changeLine(created, 'and the key is set')),
      exchangeLine(laterRefusal, 'because of its own key'),
    ],
  };
};
