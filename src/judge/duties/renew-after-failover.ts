/**
 * Finds a lock whose renewals do not survive a failover. The new primary had the holder's key, and
 * there was time to renew it, but it expired while the holder worked on.
 */

import type { RunState } from '../../history/run-state.ts';
import type { Promotion } from '../../history/server-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turn.ts';
import { span } from '../../model/phrases.ts';
import { BUSY_DELAY, renewalInterval } from '../../model/tolerances.ts';
import { workedOnAfter } from './allowances.ts';
import { type Accusation, changeLine, endLine, enterLine, exchangeLine } from './proof.ts';

/** The change by which the holder's key expired on the new primary, which had it from the old one. */
const expiryAfter = ({ node, at }: Promotion, turn: HeldTurn, { entries }: RunState) => {
  const [own] = entries.ofTurn(turn, turn.entered.at);
  if (!own) return undefined;
  // A promotion closes the watch's connection, and the next watch lists the key again.
  return entries
    .copiesOn(node, own.key, at, turn.exited?.at ?? entries.end)
    .find(({ created, ended }) => created.entry === own.created.entry && ended?.what === 'expired')
    ?.ended;
};

/** What the holder did in place of a renewal. Undefined if it tried, and was only too late. */
const diagnosisOf = (
  { process, exited }: HeldTurn,
  { node, at }: Promotion,
  inTime: readonly Exchange[],
  { traffic, entries }: RunState,
): Pick<Accusation, 'title' | 'advice' | 'text'> | undefined => {
  const [first] = inTime;
  if (first) {
    return inTime.every(({ reply }) => reply?.error)
      ? {
          title: 'Its renewals fail on the new primary, and its holder is not told',
          advice:
            'Handle that error, for example by loading the script again. If no renewal succeeds, abort the work.',
          text: `${node} answered each renewal of ${process} with an error.`,
        }
      : undefined;
  }
  const leftAt = exited?.at ?? entries.end;
  const queries = traffic.lockQueriesOf(process, at, leftAt + BUSY_DELAY);
  // A script may name the key only among its arguments, and is then not recorded as a lock query.
  const mayHaveTried = traffic
    .sentBy(process, at, leftAt)
    .some(
      (query) => query.node === node && (query.topic === 'lock' || query.traits.use === 'unknown'),
    );
  if (mayHaveTried) return undefined;
  const silence = `${process} sent ${node} no renewal in the ${span(at, leftAt)} after the failover`;
  // A release that arrives at once shows that the client knew the way to the new primary.
  return queries.some((query) => query.node === node)
    ? { text: `${silence}, although its release reached that server.` }
    : {
        title: 'Its renewals do not reach the new primary, and its holder is not told',
        advice:
          'Look the primary up again after an error, and repeat the renewal. If none succeeds, abort the work.',
        text: `${silence}.`,
      };
};

const unrenewedAfter = (
  promotion: Promotion,
  turn: HeldTurn,
  run: RunState,
): Accusation | undefined => {
  const { node, at } = promotion;
  const { process, asker, key } = turn;
  const { renews, session, lease = session } = run.lock;
  const expiry = expiryAfter(promotion, turn, run);
  if (!expiry || lease === undefined || !renews || turn.isExtendedOnDemand) return undefined;
  const timeToRenew = expiry.at - at - run.pauses.timePausedWithProxy(process, at, expiry.at);
  const wasHindered = run.faults.disturbing(process, 'links', at, expiry.at).length > 0;
  // A lock that still renews would have tried twice by then, and could have told its holder. On a
  // busy machine a process has many short pauses, which only delay a timer.
  const interval = renewalInterval(lease);
  const hasWorkedOn =
    (turn.exited?.at ?? run.entries.end) - at > 2 * interval &&
    workedOnAfter(turn, at, run) > interval &&
    workedOnAfter(turn, expiry.at, run) > BUSY_DELAY;
  if (timeToRenew < BUSY_DELAY || wasHindered || !hasWorkedOn) return undefined;
  const inTime = run.traffic
    .lockQueriesOf(process, at, expiry.earliestAt)
    .filter((query) => query.node === node);
  const diagnosis = diagnosisOf(turn, promotion, inTime, run);
  return (
    diagnosis && {
      ...diagnosis,
      name: 'continuity:abandoned-renewal',
      contenders: [asker],
      key,
      text: `${diagnosis.text} The key had ${span(at, expiry.at)} left there. It expired, and ${asker} worked on.`,
      proof: [
        ...enterLine(turn),
        { at, line: promotion.line, actor: node, text: 'becomes the primary, and has the key' },
        ...inTime.slice(-1).map((query) => exchangeLine(query, 'the last renewal')),
        changeLine(expiry),
        ...endLine(turn),
      ],
    }
  );
};

export function* renewAfterFailover(run: RunState): Generator<Accusation | undefined> {
  for (const promotion of run.servers.promotions) {
    const holders = run.turns.held.filter(
      ({ entered, exited }) => entered.at < promotion.at && (!exited || exited.at > promotion.at),
    );
    for (const turn of holders) yield unrenewedAfter(promotion, turn, run);
  }
}
