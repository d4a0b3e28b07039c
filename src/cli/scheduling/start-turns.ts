/**
 * Lets the costly starts of an application take turns. Starts that share the processor all end late.
 * One after the other they end no later, and the first runs are already in their long waits while
 * the later ones start.
 */

import type { Millis } from '../../model/time.ts';
import { SLOW_START } from '../../workloads/recovery/chains.ts';
import { idleProcessorsDuring } from './machine-load.ts';

/** The earlier ones have longer waits before them, or other runs wait for them. */
const PURPOSES = ['trial', 'long-outage', 'risky-failover', 'races', 'rest'] as const;
export type Purpose = (typeof PURPOSES)[number];

/** The processor time of all instances. A small service needs about a tenth of this. */
const COSTLY_START: Millis = 4_000;
/** The runs that are planned at the same moment have all asked for their turns after this time. */
const GATHERING: Millis = 300;
const LOOK_INTERVAL: Millis = 1_000;
/** A start that sleeps, or has one process, leaves room for another. */
const ROOM_FOR_A_START = 0.7;

/** What a start has cost, without a setup that later starts leave out. */
export interface StartCost {
  readonly time: Millis;
  readonly processorTime: Millis;
}

const NO_TURN: Disposable = { [Symbol.dispose]() {} };

export class StartTurns {
  readonly #signal: AbortSignal;
  readonly #idleProcessorsDuring: typeof idleProcessorsDuring;
  readonly #waiting: { readonly rank: number; readonly begin: () => void }[] = [];
  #areCostly: boolean | undefined;
  #underWay = 0;
  #isDealing = false;

  /** @param signal once it has aborted, nobody waits any longer */
  constructor(signal: AbortSignal, measure = idleProcessorsDuring) {
    this.#signal = signal;
    this.#idleProcessorsDuring = measure;
  }

  /** Undefined until a start has been measured. */
  get areCostly(): boolean | undefined {
    return this.#areCostly;
  }

  /** Only the first start counts, since it has had the machine to itself. */
  measured({ time, processorTime }: StartCost): void {
    this.#areCostly ??= time >= SLOW_START || processorTime >= COSTLY_START;
  }

  /** Dispose of the result once the instances are ready. A cheap start never waits. */
  async take(purpose: Purpose): Promise<Disposable> {
    if (!this.#areCostly) return NO_TURN;
    await new Promise<void>((begin) => {
      this.#waiting.push({ rank: PURPOSES.indexOf(purpose), begin });
      if (!this.#isDealing) void this.#deal();
    });
    let isOver = false;
    return {
      [Symbol.dispose]: () => {
        if (!isOver) this.#underWay -= 1;
        isOver = true;
      },
    };
  }

  async #deal(): Promise<void> {
    this.#isDealing = true;
    while (this.#waiting.length > 0) {
      const time = this.#underWay === 0 ? GATHERING : LOOK_INTERVAL;
      const idle = await this.#idleProcessorsDuring(time, this.#signal).catch(() => Infinity);
      if (this.#underWay > 0 && idle < ROOM_FOR_A_START) continue;
      this.#underWay += 1;
      this.#waiting
        .sort((one, other) => one.rank - other.rank)
        .shift()
        ?.begin();
    }
    this.#isDealing = false;
  }
}
