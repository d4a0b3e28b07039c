/**
 * Lets the costly starts of an application take turns. Starts that share the processor all end late.
 * One after the other they end no later, and the first runs are already in their long waits while
 * the later ones start.
 */

import { sum } from '../../model/sum.ts';
import type { Millis } from '../../model/time.ts';
import { SLOW_START } from '../../workloads/recovery/chains.ts';
import { idleProcessorsDuring } from './machine-load.ts';

/** The runs that tell most start first, and then those whose long waits can lie side by side. */
const PURPOSES = ['lost-lock', 'telling', 'long-wait', 'rest'] as const;
export type Purpose = (typeof PURPOSES)[number];

/** A small service is busy for about a tenth of this. */
const COSTLY_START: Millis = 4_000;
/** The runs that are planned at the same moment have all asked for their turns after this time. */
const LOOK: Millis = 300;
/** A start has short lulls, so the idle time is averaged over so many looks. */
const LOOKS_FOR_ROOM = 10;
/** A start that sleeps, or has one process, leaves room for another. */
const ROOM_FOR_A_START = 0.7;

/** What a start has cost, without a setup that later starts leave out. */
export interface StartCost {
  readonly time: Millis;
  /** The processor time of all instances, plus the time that their queries have taken. */
  readonly busyTime: Millis;
}

interface Waiter {
  readonly rank: number;
  readonly isOptional: () => boolean;
  readonly begin: () => void;
}

const NO_TURN: Disposable = { [Symbol.dispose]() {} };

export class StartTurns {
  readonly #signal: AbortSignal;
  readonly #idleProcessorsDuring: typeof idleProcessorsDuring;
  readonly #waiting: Waiter[] = [];
  #areCostly: boolean | undefined;
  /**
   * Other programs may keep the machine busy for ever. So an optional start waits only for as long as
   * a start takes, which leaves half of the time to the runs that are up.
   */
  #patience: Millis = 0;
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

  isAwaitedFor(purpose: Purpose): boolean {
    return this.#waiting.some(({ rank }) => PURPOSES[rank] === purpose);
  }

  /** Only the first start says whether they are costly, since it has had the machine to itself. */
  measured({ time, busyTime }: StartCost): void {
    this.#patience = time;
    this.#areCostly ??= time >= SLOW_START || busyTime >= COSTLY_START;
  }

  /**
   * Dispose of the result once the instances are ready. A cheap start never waits.
   * @param isOptional whether a run that is up could do its work. It then waits for an idle processor.
   */
  async take(purpose: Purpose, isOptional = (): boolean => false): Promise<Disposable> {
    if (!this.#areCostly) return NO_TURN;
    await new Promise<void>((begin) => {
      this.#waiting.push({ rank: PURPOSES.indexOf(purpose), isOptional, begin });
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
    let looks: number[] = [];
    let withoutStart: Millis = 0;
    while (this.#waiting.length > 0) {
      const idle = await this.#idleProcessorsDuring(LOOK, this.#signal).catch(() => Infinity);
      looks = [...looks, idle].slice(-LOOKS_FOR_ROOM);
      withoutStart = this.#underWay === 0 ? withoutStart + LOOK : 0;
      const hasRoom = sum(looks) / LOOKS_FOR_ROOM >= ROOM_FOR_A_START;
      const mayBegin = ({ isOptional }: Waiter): boolean =>
        hasRoom || withoutStart > (isOptional() ? this.#patience : 0);
      const next = this.#waiting.sort((one, other) => one.rank - other.rank).find(mayBegin);
      if (!next) continue;
      this.#waiting.splice(this.#waiting.indexOf(next), 1);
      this.#underWay += 1;
      looks = [];
      withoutStart = 0;
      next.begin();
    }
    this.#isDealing = false;
  }
}
