/** Finds an instance that cannot start while a server is down, although the others suffice. */

import { hasFailedToStart, idleStartsIn } from '../../history/idle-starts.ts';
import type { RunState } from '../../history/run-state.ts';
import { span } from '../../model/phrases.ts';
import { type Accusation, enterLine, faultLine } from './proof.ts';

export function* startWithoutServer(run: RunState): Generator<Accusation> {
  for (const idleStart of idleStartsIn(run)) {
    const { start, outage, witness, idleFor } = idleStart;
    if (!witness || !hasFailedToStart(idleStart, run)) continue;
    const { process, error } = start;
    const [laterHold] = run.turns.held.filter((turn) => turn.process === process);
    yield {
      name: 'liveness:no-start',
      contenders: [process],
      key: witness.key,
      text: `${process} started after "${outage.words}", and did not get the free lock in ${span(0, idleFor)}. ${witness.process} had started earlier, and got it on the same servers.`,
      proof: [
        faultLine(outage),
        ...enterLine(witness),
        { at: start.at, line: start.line, actor: process, text: 'starts' },
        ...(error ? [{ at: error.at, line: error.line, actor: process, text: error.message }] : []),
        ...(laterHold ? enterLine(laterHold) : []).map((line) => ({
          ...line,
          outcome: 'only when the server is back',
        })),
      ],
    };
  }
}
