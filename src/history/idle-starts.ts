/** Finds the instances that started while a server was down, and then got no lock. */

import { effectsOf } from '../model/fault-kinds.ts';
import { millisToNanos, type Nanos } from '../model/time.ts';
import { CONNECT_TIMEOUT } from '../model/tolerances.ts';
import type { FaultSpan } from './fault-spans.ts';
import type { LateStart } from './late-starts.ts';
import type { RunState } from './run-state.ts';
import type { HeldTurn } from './turn.ts';

/** An instance that started during an outage, and did not get the lock although that was free. */
export interface IdleStart {
  readonly start: LateStart;
  readonly outage: FaultSpan;
  /** The hold of an earlier instance during the outage, which shows that the lock could be had. */
  readonly witness: HeldTurn | undefined;
  /** How long it could run during the outage, with the lock to itself. */
  readonly idleFor: Nanos;
}

export const idleStartsIn = (run: RunState): IdleStart[] =>
  run.lateStarts.all.flatMap((start) => {
    const outage = run.faults
      .between(start.line, start.line)
      .find(({ kind }) => effectsOf(kind).losesKeys);
    if (!outage) return [];
    const end = Math.min(outage.healAt, run.entries.end);
    const holds = run.turns.held.filter(({ entered }) => entered.at < end);
    if (holds.some(({ process }) => process === start.process)) return [];
    // The lock of an instance that was killed may last for one more lease.
    const leftLease = millisToNanos(run.lock.timeout ?? 0);
    const freeAt = Math.max(
      start.at,
      ...holds.map(({ exited }) => (exited?.at ?? end) + (exited?.how === 'died' ? leftLease : 0)),
      // An earlier instance may go on with an attempt that the test has told it to end.
      ...run.entries.all.flatMap(({ owner, from, to }) =>
        owner !== start.process && from > start.at && from < end ? to : [],
      ),
    );
    // If others ask in vain too, the start is not to blame, and the check `liveness` decides.
    const hasRivals = run.turns.all.some(
      ({ process, from, to }) =>
        process !== start.process && from < end && to > end - CONNECT_TIMEOUT,
    );
    if (hasRivals || end - freeAt < CONNECT_TIMEOUT) return [];
    return {
      start,
      outage,
      witness: holds.find(({ entered }) => entered.at > outage.provedAt),
      idleFor: end - freeAt - run.pauses.timePausedWithProxy(start.process, freeAt, end),
    };
  });

/** Whether a slow start cannot be the reason why the instance got no lock. */
export const hasFailedToStart = ({ witness, idleFor }: IdleStart, { turns }: RunState): boolean => {
  // The run's clock began before its servers did, so a usual start takes less than this.
  const usualStart = turns.held[0]?.entered.at ?? 0;
  return witness !== undefined && idleFor > CONNECT_TIMEOUT + usualStart;
};

/** Whether an instance has started while a server was down, and got the lock before its return. */
export const hasStartedInOutage = ({ lateStarts, faults, turns }: RunState): boolean =>
  lateStarts.all.some(({ process, line }) =>
    faults
      .between(line, line)
      .some(
        ({ kind, healAt }) =>
          effectsOf(kind).losesKeys &&
          turns.held.some((turn) => turn.process === process && turn.entered.at < healAt),
      ),
  );
