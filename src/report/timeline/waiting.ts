/**
 * Finds, for the timeline, the times in which a contender waited: from its first attempt until it
 * got the lock, stopped or died. Feed every event to `observe`, and then call `conclude`.
 */
import type { Grant } from '../../history/grant.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';

export interface WaitSpan {
  readonly contender: string;
  readonly key: string;
  readonly from: Nanos;
  readonly to: Nanos;
  /** The wait ended with a grant. */
  readonly granted?: true;
}

export class WaitSpans {
  /** By contender and key: the start of the wait. */
  readonly #since = new Map<string, Map<string, Nanos>>();
  readonly #waits: WaitSpan[] = [];

  /** `granted` is the grant that this event completes, if any. */
  observe(event: HistoryEvent, granted: Grant | undefined): void {
    // A retry continues the contender's wait.
    if (event.type === 'invoke' && event.f === 'acquire') {
      const keys = this.#since.getOrInsert(event.writer, new Map());
      if (!keys.has(event.key)) keys.set(event.key, event.at);
    }
    if (granted) this.#end(granted.contender, granted.key, granted.okAt, { granted: true });
    if (event.type === 'stopped') this.#endAll(event.writer, event.at);
    if (event.type === 'death') this.#endAll(event.contender, event.at);
  }

  /** All waits. An open wait lasts until `end`. */
  conclude(end: Nanos): readonly WaitSpan[] {
    for (const contender of [...this.#since.keys()]) this.#endAll(contender, end);
    return this.#waits;
  }

  #endAll(contender: string, at: Nanos): void {
    for (const key of [...(this.#since.get(contender)?.keys() ?? [])]) {
      this.#end(contender, key, at);
    }
  }

  #end(contender: string, key: string, at: Nanos, grant: Pick<WaitSpan, 'granted'> = {}): void {
    const from = this.#since.get(contender)?.get(key);
    this.#since.get(contender)?.delete(key);
    if (from !== undefined) {
      this.#waits.push({ contender, key, from, to: Math.max(from, at), ...grant });
    }
  }
}
