/** The times in which contenders, or their programs, did not run. */
import { TAP } from '../model/conversation.ts';
import type { EventOf } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import { lengthWithin, longestWithin } from './time-span.ts';

/** Only pauses of some length are recorded, so this share stands for a much slower link. */
const STARVED = 1 / 5;

/** The process used little CPU time, so its own work did not cause the pause. */
export const isIdle = ({ cpu, from, to }: EventOf<'gap'>): boolean => cpu < (to - from) / 2;

export class Pauses {
  readonly #byContender = new Map<string, EventOf<'gap'>[]>();

  add(gap: EventOf<'gap'>): void {
    const gaps = this.#byContender.get(gap.writer);
    if (gaps) gaps.push(gap);
    else this.#byContender.set(gap.writer, [gap]);
  }

  of(contender: string): readonly EventOf<'gap'>[] {
    return this.#byContender.get(contender) ?? [];
  }

  longest(contender: string, from: Nanos, to: Nanos): Nanos {
    return longestWithin(this.of(contender), from, to);
  }

  longestIdle(contender: string, from: Nanos, to: Nanos): Nanos {
    return longestWithin(this.of(contender).filter(isIdle), from, to);
  }

  /**
   * For how long the machine, or a fault, kept the process, its program or the tap from running.
   * Pauses that overlap count twice.
   */
  withTap(process: string, from: Nanos, to: Nanos): Nanos {
    return [...this.of(process), ...this.of(TAP)].reduce(
      (sum, gap) => sum + lengthWithin(gap, from, to),
      0,
    );
  }

  /**
   * Whether the machine kept the tap from running for much of this time. All requests of the
   * contenders pass it.
   */
  starvedTap(from: Nanos, to: Nanos): boolean {
    return this.total(TAP, from, to) > STARVED * (to - from);
  }

  /** The total time in which the contender's own process did not run. */
  total(contender: string, from: Nanos, to: Nanos): Nanos {
    return this.of(contender).reduce(
      (sum, gap) => (gap.program ? sum : sum + lengthWithin(gap, from, to)),
      0,
    );
  }
}
