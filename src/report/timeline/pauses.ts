/** Finds the times in which a contender was paused: held at a gate, or its event loop did not run. */
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';

/**
 * gate: held by the test before an attempt. kept: held by the test inside the critical section.
 * blocked: the process ran, but its event loop did not. stopped: the process hardly ran. On a busy machine, the two cannot be distinguished.
 */
export type ContenderPause = 'gate' | 'kept' | 'stopped' | 'blocked';

export interface Pause {
  readonly contender: string;
  readonly kind: ContenderPause;
  readonly from: Nanos;
  readonly to: Nanos;
}

export class Pauses {
  readonly #atGate = new Map<string, EventOf<'gate'>>();
  readonly #pauses: Pause[] = [];

  observe(event: HistoryEvent): void {
    if (event.type === 'gap') {
      const busy = event.cpu * 2 >= event.to - event.from;
      this.#pauses.push({ contender: event.writer, kind: busy ? 'blocked' : 'stopped', from: event.from, to: event.to });
    }
    if (event.type === 'gate') {
      this.#leftGate(event.writer, event.at);
      if (event.state === 'waiting') this.#atGate.set(event.writer, event);
    }
    if (event.type === 'stopped') this.#leftGate(event.writer, event.at);
    if (event.type === 'death') this.#leftGate(event.contender, event.at);
  }

  /** All pauses. A contender that is still at a gate stays there until `end`. */
  conclude(end: Nanos): readonly Pause[] {
    for (const contender of [...this.#atGate.keys()]) this.#leftGate(contender, end);
    return this.#pauses;
  }

  #leftGate(contender: string, at: Nanos): void {
    const arrival = this.#atGate.get(contender);
    this.#atGate.delete(contender);
    if (arrival)
      this.#pauses.push({ contender, kind: arrival.gate === 'exit' ? 'kept' : 'gate', from: arrival.at, to: Math.max(arrival.at, at) });
  }
}
