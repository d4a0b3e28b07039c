/**
 * Tracks the queue entries of contenders that died while they waited for a fair lock. Such an entry
 * can keep everybody out although the lock itself is free. The test finds these entries when it
 * reads the servers, and reports name them as the cause of a long wait.
 */
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf, QueueEntry } from '../../../model/event.ts';
import { list } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';

/** A time in which the lock was free but blocked by these queue entries. */
export interface BlockedQueue {
  readonly entries: readonly QueueEntry[];
  readonly from: Nanos;
  readonly to: Nanos;
}

export class DeadWaiters {
  readonly #run: RunState;
  /** The dead contenders' entries at the last reading of the servers. */
  #entries: readonly QueueEntry[] = [];
  /**
   * Since when the lock has been seen free while dead contenders were in its queue. A grant resets
   * it.
   */
  #freeAt: Nanos | undefined;
  #longest: BlockedQueue | undefined;

  constructor(run: RunState) {
    this.#run = run;
  }

  observed({ from, nodes, deadInQueue = [] }: EventOf<'observed'>): void {
    // The test kills the remaining contenders at the end of the run, and their entries mean
    // nothing.
    if (this.#run.killedAtEnd.size > 0) return;
    this.#entries = deadInQueue;
    const isLockFree = Object.values(nodes).every((key) => key === null);
    if (deadInQueue.length > 0 && isLockFree) {
      this.#freeAt ??= from;
    }
  }

  granted(to: Nanos): void {
    const from = this.#freeAt;
    this.#freeAt = undefined;
    if (from === undefined) return;
    const { longest } = this;
    if (!longest || to - from > longest.to - longest.from) {
      this.#longest = { entries: this.#entries, from, to };
    }
  }

  /** The longest blockage of the queue. A blockage counts only once a grant has ended it. */
  get longest(): BlockedQueue | undefined {
    return this.#longest;
  }

  /** A sentence about the entries of the last reading. Empty if there were none. */
  get inWords(): string {
    if (this.#entries.length === 0) return '';
    return `${waitersOf(this.#entries)} had died in the queue and left ${entriesInWords(this.#entries)}.`;
  }
}

/** `c2 and c3`: the contenders that left these entries. */
export const waitersOf = (entries: readonly QueueEntry[]): string =>
  list([...new Set(entries.map(({ contender }) => contender))]);

const ENTRIES_NAMED = 2;

/** `"orders:line c2-5e51" and "orders:until c2-5e51" on redis-1`. */
export const entriesInWords = (entries: readonly QueueEntry[]): string => {
  const names = [...new Set(entries.map(({ entry }) => entry))];
  const more = names.length > ENTRIES_NAMED ? [`${names.length - ENTRIES_NAMED} more`] : [];
  const nodes = [...new Set(entries.map(({ node }) => node))];
  return `${list([...names.slice(0, ENTRIES_NAMED).map((name) => `"${name}"`), ...more])} on ${list(nodes)}`;
};
