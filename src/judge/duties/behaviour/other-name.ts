/**
 * Finds a lock that mixes up its names, such as one whose release of `invoices` also frees
 * `orders`. The test runs two kinds of round, in which a holder stays in the critical section while
 * a second contender asks for the same name:
 * - In `one-name`, the control, nothing else happens. The lock must keep the second one out.
 * - In `two-names`, a third contender, the neighbour, uses another name meanwhile.
 *
 * If the second contender gets in only then, the use of the other name has let it in.
 */

import type { Round } from '../../../history/rounds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { leastRemaining } from '../../../model/tolerances.ts';
import { type Accusation, endLine, enterLine, exchangeLine } from '../proof.ts';
import { holdsIn } from './calm-holds.ts';

/**
 * Finds an intrusion: the round's second holder of this key entered before the first had left. The
 * result has one element or none.
 */
const intrusionIn = (round: Round, key: string, run: RunState) => {
  const holds = holdsIn(round, run);
  const [holder, intruder] = holds.filter((turn) => turn.key === key);
  if (!holder?.exited || !intruder) return [];
  const mayHaveLeftFirst =
    holder.exited.how === 'left' || holder.exited.line < intruder.entered.line;
  if (mayHaveLeftFirst) return [];
  return [
    {
      holder,
      intruder,
      neighbour: holds.find((turn) => turn.key !== key && turn.from < intruder.entered.at),
    },
  ];
};

/** Yields the first intrusion that neither a fault nor an expired lease can explain. */
export function* keepNamesApart(run: RunState): Generator<Accusation | undefined> {
  const [control] = run.rounds.of('one-name');
  const key = control && holdsIn(control, run)[0]?.key;
  // A lock that already fails the control has a different bug.
  if (!control || key === undefined || intrusionIn(control, key, run).length > 0) return;
  // The age before which the holder's lock cannot have expired. A lease that the lock keeps in its
  // key's value (`hiddenLease`) counts only half, since its last renewal may be half a lease old.
  const shortestLease = Math.min(
    run.lock.earliestExpiry,
    leastRemaining(run.lock.hiddenLease ?? NEVER),
  );
  const [intrusion] = run.rounds
    .of('two-names')
    .flatMap((round) => intrusionIn(round, key, run))
    .filter(
      ({ holder, intruder: { entered } }) =>
        entered.at - holder.from < shortestLease &&
        run.faults.between(0, entered.line).length === 0,
    );
  if (!intrusion?.neighbour) return;
  const { holder, intruder, neighbour } = intrusion;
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
