/**
 * Finds, for the timeline, the times in which a contender was paused. Either the test made it wait
 * at a gate, or its event loop did not run, which it logs as a `gap`.
 */
import { isIdle } from '../../history/pauses.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';

/**
 * - `gate`: the test held it back before an attempt.
 * - `kept`: the test kept it in the critical section.
 * - `blocked`: the process ran, but its event loop did not.
 * - `stopped`: the process hardly ran. On a busy machine, this cannot be told from `blocked`.
 */
export type ContenderPause = 'gate' | 'kept' | 'stopped' | 'blocked';

export interface Pause {
  readonly contender: string;
  readonly kind: ContenderPause;
  readonly from: Nanos;
  readonly to: Nanos;
}

/** A contender that is still at a gate stays there until `end`. */
export const pausesIn = (events: readonly HistoryEvent[], end: Nanos): Pause[] => {
  const pauses: Pause[] = [];
  const atGate = new Map<string, EventOf<'gate'>>();
  const leaveGate = (contender: string, at: Nanos): void => {
    const arrival = atGate.get(contender);
    atGate.delete(contender);
    if (arrival) {
      pauses.push({
        contender,
        kind: arrival.gate === 'exit' ? 'kept' : 'gate',
        from: arrival.at,
        to: Math.max(arrival.at, at),
      });
    }
  };
  for (const event of events) {
    if (event.type === 'gap') {
      pauses.push({
        contender: event.writer,
        kind: isIdle(event) ? 'stopped' : 'blocked',
        from: event.from,
        to: event.to,
      });
    }
    // A wait at a gate ends with the contender's next gate event, its regular shutdown (the event
    // `stopped`), or its death.
    if (event.type === 'gate' || event.type === 'stopped') leaveGate(event.writer, event.at);
    if (event.type === 'gate' && event.state === 'waiting') atGate.set(event.writer, event);
    if (event.type === 'death') leaveGate(event.contender, event.at);
  }
  for (const contender of atGate.keys()) leaveGate(contender, end);
  return pauses;
};
