/**
 * Finds a thread that is kept out within its own process. Many locks take a mutex of the process
 * before they ask the server. If a failed release leaves that mutex locked, no other thread of the
 * process ever asks the server again.
 */

import { lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { TimeSpan } from '../../history/time-span.ts';
import type { Wait } from '../../history/waits.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import { type Accusation, askLine, endLine, enterLine } from './proof.ts';

/** From `from` to the end of the stall, the servers would have granted the lock. */
export const blockedThread = (
  { to, turns: [turn] }: Wait,
  { from }: Pick<TimeSpan, 'from'>,
  allowedWait: Nanos,
  run: RunState,
): Accusation | undefined => {
  if (to - from <= allowedWait) return undefined;
  const { asker, process, key } = turn;
  const last = run.turns.held.findLast(
    (other) => other.process === process && other.key === key && other.to <= turn.from,
  );
  if (!last || last.asker === asker || run.stallWaits.mayBeSlow(process, from)) return undefined;
  // The last moment has the queries of the grant that ends the stall.
  if (run.traffic.lockQueriesOf(process, turn.from, to - RECORDING_LAG).length > 0) {
    return undefined;
  }
  const afterLoss = lossOf(last.hold, run) ? ', which had lost the lock during its work' : '';
  return {
    name: 'liveness:blocked-thread',
    contenders: [asker, last.asker],
    key,
    text: `${asker} asked for the free lock for ${span(from, to)}, and its process sent no query for it. The last holder in that process was ${last.asker}${afterLoss}.`,
    proof: [
      ...enterLine(last),
      ...endLine(last),
      ...askLine(turn).map((line) => ({ ...line, outcome: 'and no query follows' })),
    ],
  };
};
