/**
 * Collects the pauses of a run: the times in which a process did not run, because it was stopped,
 * blocked or short of CPU time. Each is a `gap` line in the history. The judge uses them to tell a
 * slow machine from a faulty lock.
 *
 * Pauses are recorded for contenders and for the proxy. A contender may run the user's lock as a
 * child program. A pause of that program is listed under the contender's name, and is marked with
 * `program`.
 */

import { PROXY } from '../model/conversation.ts';
import type { EventOf } from '../model/event.ts';
import { sum } from '../model/sum.ts';
import type { Nanos } from '../model/time.ts';
import { lengthWithin, longestWithin } from './time-span.ts';

/**
 * The proxy counts as starved of CPU time if its pauses fill more than this share of a time span.
 * Short pauses are not recorded, so the real share is higher.
 */
const STARVED_SHARE = 1 / 5;

/** Whether the process used little CPU time in the pause, so that its own work did not cause it. */
export const isIdle = ({ cpu, from, to }: EventOf<'gap'>): boolean => cpu < (to - from) / 2;

export class Pauses {
  readonly #byProcess = new Map<string, EventOf<'gap'>[]>();

  add(gap: EventOf<'gap'>): void {
    this.#byProcess.getOrInsert(gap.writer, []).push(gap);
  }

  /** The pauses of the contender and of its program. */
  of(contender: string): readonly EventOf<'gap'>[] {
    return this.#byProcess.get(contender) ?? [];
  }

  /** The longest part of a single pause that lies between `from` and `to`. */
  longest(contender: string, from: Nanos, to: Nanos): Nanos {
    return longestWithin(this.of(contender), from, to);
  }

  longestIdle(contender: string, from: Nanos, to: Nanos): Nanos {
    return longestWithin(this.of(contender).filter(isIdle), from, to);
  }

  /**
   * For how long the machine, or a fault, kept the process, its program or the proxy from running.
   * Pauses that overlap count twice.
   */
  timePausedWithProxy(process: string, from: Nanos, to: Nanos): Nanos {
    return sum([...this.of(process), ...this.of(PROXY)].map((gap) => lengthWithin(gap, from, to)));
  }

  /** The pauses of the proxy, and those of this contender that its own work has not caused. */
  ofMachine(contender: string): EventOf<'gap'>[] {
    return [...this.of(PROXY), ...this.of(contender).filter(isIdle)];
  }

  /**
   * Whether the machine kept the proxy from running for much of this time, which delays every
   * query.
   */
  starvedProxy(from: Nanos, to: Nanos): boolean {
    return this.total(PROXY, from, to) > STARVED_SHARE * (to - from);
  }

  /** The total time in which the contender's own process did not run. */
  total(contender: string, from: Nanos, to: Nanos): Nanos {
    return this.of(contender).reduce(
      (sum, gap) => (gap.program ? sum : sum + lengthWithin(gap, from, to)),
      0,
    );
  }
}
