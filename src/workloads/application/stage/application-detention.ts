/**
 * Lets the steps of a story detain an application's holder. The witness does the actual work:
 * `keep` withholds the answer of the work address, and `finish` sends it.
 *
 * A holder that only its log shows cannot be detained, and a leader stays inside by itself. Either
 * is just marked in the history as the holder under test.
 */

import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { awaitsExit, type Detain, type Step } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import type { Detainer } from '../../../run/nemesis/detention.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';

/**
 * After another instance has entered too, the holder is kept for this long. It may still notice and
 * hang up, and further instances may enter.
 */
const OVERLAP_TIME: Millis = 1_200;

interface Detained {
  readonly enter: EventOf<'enter'>;
  /** The first of these to fire releases the holder. */
  readonly timers: NodeJS.Timeout[];
  /** A holder that waits for another's exit is let go `OVERLAP_TIME` after that has entered. */
  readonly until: Detain['until'];
}

export class ApplicationDetention implements Detainer {
  readonly #witness: Pick<ServiceWitness, 'keep' | 'finish'>;
  readonly #isLeader: boolean;
  /** The `enter` event of each open hold, by the holder's name, such as `c1/1`. */
  readonly #inside = new Map<string, EventOf<'enter'>>();
  readonly #detained = new Map<string, Detained>();

  constructor(witness: Pick<ServiceWitness, 'keep' | 'finish'>, isLeader: boolean) {
    this.#witness = witness;
    this.#isLeader = isLeader;
  }

  /** Must be called with every event of the history, from before the instances start. */
  follow(event: HistoryEvent): void {
    if (event.type === 'exit') this.#inside.delete(event.writer);
    if (event.type === 'death') this.#inside.delete(event.contender);
    if (event.type !== 'enter') return;
    this.#inside.set(event.writer, event);
    for (const [holder, { enter, timers, until }] of this.#detained) {
      if (enter.key === event.key && awaitsExit(until)) {
        timers.push(setTimeout(() => this.release(holder), OVERLAP_TIME));
      }
    }
  }

  /**
   * A leader entered long ago and will not enter again. So a step that wants to detain the next
   * holder is given the leader's old `enter` event. Undefined if the step must wait for a new one.
   */
  presentHolder({ when, detain }: Step): HistoryEvent | undefined {
    // With `held`, a step waits for a second instance to enter beside the holder.
    const waitsForAny =
      detain !== undefined && when.on === 'event' && when.type === 'enter' && !when.held;
    return this.#isLeader && waitsForAny ? [...this.#inside.values()].at(-1) : undefined;
  }

  /** Keeps the holder inside for up to `atMost`. A second call for it starts that time anew. */
  async detain(_step: string, holder: string, { atMost, until }: Detain): Promise<void> {
    const enter = this.#inside.get(holder);
    if (!enter) return;
    for (const timer of this.#detained.get(holder)?.timers ?? []) clearTimeout(timer);
    this.#witness.keep(enter);
    this.#detained.set(holder, {
      enter,
      until,
      timers: [setTimeout(() => this.release(holder), atMost)],
    });
  }

  async release(holder: string): Promise<void> {
    const detained = this.#detained.get(holder);
    if (!detained) return;
    this.#detained.delete(holder);
    for (const timer of detained.timers) clearTimeout(timer);
    this.#witness.finish(detained.enter);
  }

  async releaseAll(): Promise<void> {
    for (const holder of [...this.#detained.keys()]) await this.release(holder);
  }

  /** No holder is detained beyond the last step. */
  ended(): Promise<void> {
    return this.releaseAll();
  }
}
