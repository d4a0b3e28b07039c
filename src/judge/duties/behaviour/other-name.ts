/**
 * Finds a lock that mixes up its names, such as one whose release of `invoices` also frees
 * `orders`. The evidence is a comparison within one run. While no other name is in use, a holder
 * keeps its rival out. A rival gets in beside a holder only after a third contender, the neighbour,
 * has used another name.
 */

import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { type HeldTurn, reportsItsAttempt, wasHeld } from '../../../history/turn.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { leastRemaining } from '../../../model/tolerances.ts';
import { type Accusation, endLine, enterLine, exchangeLine } from '../proof.ts';

/** A hold during which a rival began to ask. */
interface Challenge {
  readonly holder: HeldTurn;
  /** The holder of another name between the holder's attempt and the end of the challenge. */
  readonly neighbour: HeldTurn | undefined;
  /** The rival, if it entered while the holder was certainly inside. */
  readonly intruder: HeldTurn | undefined;
}

/** Only the time before the first fault counts. */
const challengesIn = ({ turns, faults }: RunState): Challenge[] => {
  const until = faults.all[0]?.injectAt ?? NEVER;
  const held = turns.held.filter((turn) => reportsItsAttempt(turn) && turn.entered.at < until);
  if (new Set(held.map(({ key }) => key)).size < 2) return [];
  const processes = [...new Set(turns.all.map(({ process }) => process))];
  return held.flatMap((holder) => {
    const { key, from, entered, exited } = holder;
    if (!exited || exited.how === 'left') return [];
    const meanwhile = processes.flatMap((process) => turns.ofProcess(process, from, exited.at));
    const rivals = meanwhile.filter((turn) => turn.key === key && turn.from > entered.at);
    const intruder = rivals
      .filter(wasHeld)
      .find((turn) => turn.entered.line < exited.line && turn.entered.at < until);
    const neighbour = meanwhile
      .filter(wasHeld)
      .find((turn) => turn.key !== key && turn.from < (intruder?.entered.at ?? exited.at));
    return rivals.length > 0 ? [{ holder, neighbour, intruder }] : [];
  });
};

/** Yields the first intrusion that an expired lease cannot explain. */
export function* keepNamesApart(run: RunState): Generator<Accusation | undefined> {
  const challenges = hasOneHolder(run.contract) ? challengesIn(run) : [];
  const controls = challenges.filter(({ neighbour }) => !neighbour);
  // A lock that lets a rival in without any other name has a different bug.
  if (controls.length === 0 || controls.some(({ intruder }) => intruder)) return;
  // The age before which the holder's lock cannot have expired. A lease that the lock keeps in its
  // key's value (`hiddenLease`) counts only half, since its last renewal may be half a lease old.
  const shortestLease = Math.min(
    run.lock.earliestExpiry,
    leastRemaining(run.lock.hiddenLease ?? NEVER),
  );
  const { holder, intruder, neighbour } =
    challenges.find(
      (challenge) =>
        (challenge.intruder?.entered.at ?? NEVER) - challenge.holder.from < shortestLease,
    ) ?? {};
  if (!holder || !intruder || !neighbour) return;
  const { key } = holder;
  const sent = run.traffic.lockQueriesOf(intruder.process, intruder.from, intruder.entered.at);
  // The query that granted the lock to the intruder is its last one that changed the key. If none
  // did, it may be a successful SQL write that hit the other name's row, whose changes are not
  // recorded.
  const grant =
    sent.findLast(({ changes }) => changes.length > 0) ??
    sent.findLast(({ shape, reply }) => /^(?:UPDATE|INSERT) /.test(shape) && !reply?.refused);
  yield {
    name: 'release:other-name',
    contenders: [neighbour.asker, holder.asker],
    key,
    text: `${intruder.asker} entered beside ${holder.asker} after ${neighbour.asker} had used the lock ${neighbour.key}. Before that, the lock had kept it out.`,
    proof: [
      ...enterLine(holder),
      ...[...enterLine(neighbour), ...endLine(neighbour)].map((line) => ({
        ...line,
        text: `${line.text} ${neighbour.key}`,
      })),
      ...(grant ? [exchangeLine(grant)] : []),
      ...enterLine(intruder).map((line) => ({
        ...line,
        outcome: `and ${holder.asker} is still inside`,
      })),
    ],
  };
}
