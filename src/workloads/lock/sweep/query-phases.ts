/**
 * Sorts the queries of an application into the phases of its lock: acquiring, waiting, holding and
 * releasing. An application decides for itself when to lock, and does not tell the test. So the
 * phase is inferred from its turns, as the history reconstructs them.
 */

import { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { grouped } from '../../../model/grouped.ts';
import type { LockPhase } from '../../../model/trial.ts';

type Query = EventOf<'request'>;

/** Undefined if the query belongs to no turn. */
const phaseOf = ({ by, at }: Query, { turns, entries }: RunState): LockPhase | undefined => {
  // The latest turn of the sender that was under way at the time of the query.
  const turn = turns.ofProcess(by, at, at).at(-1);
  if (!turn) return undefined;
  if (turn.entered && at > turn.entered.at) {
    const isStillWorking = at < (turn.exited?.at ?? NEVER);
    return isStillWorking ? 'holding' : 'releasing';
  }
  // The sender is waiting if another instance has the key, or if this turn never gets the lock.
  const isTakenByOther = entries.ofKey(turn.key, at).some(({ owner }) => owner !== by);
  return isTakenByOther || !turn.entered ? 'waiting' : 'acquiring';
};

export const byPhase = (
  queries: readonly Query[],
  events: readonly HistoryEvent[],
): Map<LockPhase, Query[]> => {
  // Replays the history to reconstruct its turns. Its lines are numbered from 1.
  const run = new RunState(events.find((event) => event.type === 'begin'));
  for (const [index, event] of events.entries()) run.observe(event, index + 1);
  run.finish(events.at(-1)?.at ?? 0);
  const phases = grouped(queries, (query) =>
    query.topic === 'other' ? undefined : phaseOf(query, run),
  );
  // The queries that take the lock always count as acquiring too, since instances that queue may
  // never find the lock free.
  const acquires = queries.filter(({ shape }) => run.subject.foundLock?.acquires.includes(shape));
  return new Map(
    (['holding', 'releasing', 'acquiring', 'waiting'] as const).map((phase) => [
      phase,
      [...(phases.get(phase) ?? []), ...(phase === 'acquiring' ? acquires : [])],
    ]),
  );
};
