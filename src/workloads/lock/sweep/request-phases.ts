/**
 * Sorts the requests of an application into the phases of its lock, by the turns that the record
 * infers.
 */

import { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Begin, EventOf, HistoryEvent } from '../../../model/event.ts';
import { grouped } from '../../../model/grouped.ts';
import type { LockPhase } from '../../../model/trial.ts';

type Request = EventOf<'request'>;

const phaseOf = ({ by, at }: Request, { turns, entries }: RunState): LockPhase | undefined => {
  const turn = turns.ofProcess(by, at, at).at(-1);
  if (!turn) return undefined;
  if (turn.entered && at > turn.entered.at) {
    return at < (turn.exited?.at ?? NEVER) ? 'holding' : 'releasing';
  }
  return entries.ofKey(turn.key, at).some(({ owner }) => owner !== by) || !turn.entered
    ? 'waiting'
    : 'acquiring';
};

export const byPhase = (
  requests: readonly Request[],
  events: readonly HistoryEvent[],
  begin: Begin,
): Map<LockPhase, Request[]> => {
  const run = new RunState(begin);
  for (const [index, event] of events.entries()) run.observe(event, index + 1);
  run.finish(events.at(-1)?.at ?? 0);
  const phases = grouped(requests, (request) =>
    request.topic === 'other' ? undefined : phaseOf(request, run),
  );
  // Copies that queue may never find the lock free.
  const acquires = requests.filter(({ shape }) => begin.foundLock?.acquires.includes(shape));
  return new Map(
    (['holding', 'releasing', 'acquiring', 'waiting'] as const).map((phase) => [
      phase,
      [...(phases.get(phase) ?? []), ...(phase === 'acquiring' ? acquires : [])],
    ]),
  );
};
