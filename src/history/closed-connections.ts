/** The times at which the tap saw the contenders' connections end. */
import type { EventOf } from '../model/event.ts';
import { processOf } from '../model/life.ts';
import type { Nanos } from '../model/time.ts';

export class ClosedConnections {
  readonly #byProcess = new Map<string, Nanos[]>();

  see({ by, state, at }: EventOf<'connection'>): void {
    if (state !== 'closed') return;
    const times = this.#byProcess.get(by);
    if (times) times.push(at);
    else this.#byProcess.set(by, [at]);
  }

  /** When a connection of this contender first ended between `from` and `to`. */
  firstOf(contender: string, from: Nanos, to: Nanos): Nanos | undefined {
    return this.#byProcess.get(processOf(contender))?.find((at) => at >= from && at <= to);
  }
}
