/**
 * Keeps the holder of an application inside, by not answering its call to the work address. A
 * holder that a log shows cannot be kept, and a leader stays by itself. Either is only marked as
 * the one that the story tests.
 */
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import type { Detain, Step } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import type { Detainer } from '../../../run/nemesis/detention.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';

/**
 * After a rival has entered, the holder stays this long. It may still hang up, and further rivals
 * may enter.
 */
const BESIDE_RIVAL: Millis = 1_200;

interface Detained {
  readonly enter: EventOf<'enter'>;
  readonly timers: NodeJS.Timeout[];
  readonly until: Detain['until'];
}

export class ApplicationDetention implements Detainer {
  readonly #witness: Pick<ServiceWitness, 'keep' | 'finish'>;
  readonly #isLeader: boolean;
  /** The `enter` of each open hold, by its writer. */
  readonly #inside = new Map<string, EventOf<'enter'>>();
  readonly #detained = new Map<string, Detained>();

  constructor(witness: Pick<ServiceWitness, 'keep' | 'finish'>, isLeader: boolean) {
    this.#witness = witness;
    this.#isLeader = isLeader;
  }

  /** Call with every line of the history, from the start of the copies. */
  follow(event: HistoryEvent): void {
    if (event.type === 'exit') this.#inside.delete(event.writer);
    if (event.type === 'death') this.#inside.delete(event.contender);
    if (event.type !== 'enter') return;
    this.#inside.set(event.writer, event);
    for (const [holder, { enter, timers, until }] of this.#detained) {
      if (enter.key === event.key && until !== 'done') {
        timers.push(setTimeout(() => this.release(holder), BESIDE_RIVAL));
      }
    }
  }

  /** A leader entered long ago, so a step that waits for any holder takes the present one. */
  presentHolder({ when, detain }: Step): HistoryEvent | undefined {
    const waitsForAny =
      detain !== undefined && when.on === 'event' && when.type === 'enter' && !when.held;
    return this.#isLeader && waitsForAny ? [...this.#inside.values()].at(-1) : undefined;
  }

  async detain(_: string, holder: string, { atMost, until }: Detain): Promise<void> {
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

  /** No holder stays beyond the last step. */
  ended(): Promise<void> {
    return this.releaseAll();
  }
}
