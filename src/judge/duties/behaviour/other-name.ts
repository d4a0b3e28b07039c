/**
 * Using one lock name never admits a second holder of another. The lock must keep a rival out
 * before the other name is used.
 */

import type { Round } from '../../../history/rounds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { leastRemaining } from '../../../model/tolerances.ts';
import { type Accusation, endLine, enterLine, exchangeLine } from '../proof.ts';
import { holdsIn } from './calm-holds.ts';

const intrusionIn = (round: Round, key: string, run: RunState) => {
  const holds = holdsIn(round, run);
  const [holder, intruder] = holds.filter((turn) => turn.key === key);
  if (
    !holder?.exited ||
    !intruder ||
    holder.exited.how === 'left' ||
    holder.exited.line < intruder.entered.line
  ) {
    return [];
  }
  return [
    {
      holder,
      intruder,
      neighbour: holds.find((turn) => turn.key !== key && turn.from < intruder.entered.at),
    },
  ];
};

export function* keepNamesApart(run: RunState): Generator<Accusation | undefined> {
  const [control] = run.rounds.of('one-name');
  const key = control && holdsIn(control, run)[0]?.key;
  if (!control || key === undefined || intrusionIn(control, key, run).length > 0) return;
  const lease = Math.min(run.lock.earliestExpiry, leastRemaining(run.lock.hiddenLease ?? NEVER));
  const [first] = run.rounds
    .of('two-names')
    .flatMap((round) => intrusionIn(round, key, run))
    .filter(
      ({ holder, intruder: { entered } }) =>
        entered.at - holder.from < lease && run.faults.between(0, entered.line).length === 0,
    );
  if (!first?.neighbour) return;
  const { holder, intruder, neighbour } = first;
  const sent = run.traffic.lockRequestsOf(intruder.process, intruder.from, intruder.entered.at);
  // Its grant may be a statement that changed the row of the other name.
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
