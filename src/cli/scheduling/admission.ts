/**
 * Decides when the next run begins. Most of a run is waiting, so more runs at once end sooner. But this process injects and proves the faults of all
 * of them. Once it has to wait for a processor, faults land late, and runs prove nothing.
 */
import { pause } from '../../model/deadline.ts';
import { clockFrom, type Millis, millis } from '../../model/time.ts';
import { Turns } from '../../testbed/turns.ts';

/** Together they last long enough to show the load of the run that began last. */
const TIMERS = 20;
const TIMER: Millis = 20;
/** On an idle machine a timer is late by less than a millisecond. */
const TOLERATED_DELAY: Millis = 2;

/** Whether timers of this process fire on time. @throws the signal's reason */
const isPunctual = async (signal: AbortSignal): Promise<boolean> => {
  const { now } = clockFrom('0');
  const began = now();
  for (let timer = 0; timer < TIMERS; timer += 1) await pause(TIMER, signal);
  return millis(now() - began) < TIMERS * (TIMER + TOLERATED_DELAY);
};

export class Admission {
  readonly #least: number;
  readonly #hasRoom: typeof isPunctual;
  readonly #queue = new Turns(1);
  #running = 0;
  /** Aborts when a run ends. */
  #change = new AbortController();

  /** `least`: so many runs go on at once, however busy the machine is. `hasRoom` is asked again and again for each further one. */
  constructor(least: number, hasRoom = isPunctual) {
    this.#least = least;
    this.#hasRoom = hasRoom;
  }

  /** Runs are admitted in the order in which they asked. Dispose of the result when the run has ended. */
  async enter(): Promise<Disposable> {
    using _ = await this.#queue.take();
    while (this.#running >= this.#least) if (await this.#hasRoom(this.#change.signal).catch(() => false)) break;
    this.#running += 1;
    return {
      [Symbol.dispose]: () => {
        this.#running -= 1;
        this.#change.abort();
        this.#change = new AbortController();
      },
    };
  }
}
