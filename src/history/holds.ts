/** The holds of a run, and which of them are open. turns.ts opens and closes them. */

import { blockersOf, MUTEX } from '../model/contract.ts';
import type { Contract } from '../model/stored/contract.ts';
import type { Hold } from './hold.ts';
import type { RunSettings } from './run-description.ts';
import { RunPeriods } from './run-periods.ts';
import { SpanIndex } from './span-index.ts';
import { NEVER } from './time-span.ts';

const NONE: readonly Hold[] = [];

export class Holds {
  /** In the order of their `enter` lines. */
  readonly all: Hold[] = [];
  /** Undefined unless the work is due once in each period. */
  readonly periods: RunPeriods | undefined;
  readonly #contract: Contract;
  readonly #openByKey = new Map<string, Hold[]>();
  readonly #latestByKey = new Map<string, Hold>();
  /** Its spans are line numbers. It is filled on demand, since most ends are known only later. */
  readonly #byLines = new SpanIndex<{ hold: Hold; from: number; to: number }>();
  #indexedCount = 0;

  constructor(begin: RunSettings) {
    this.#contract = begin.contract ?? MUTEX;
    this.periods = this.#contract.oncePer && new RunPeriods(this.#contract.oncePer, begin);
  }

  open(key: string): readonly Hold[] {
    return this.#openByKey.get(key) ?? NONE;
  }

  /** The holds of a key that were open at some point between these lines. Ask after the last line. */
  between(key: string, fromLine: number, toLine = fromLine): Hold[] {
    for (; this.#indexedCount < this.all.length; this.#indexedCount += 1) {
      const hold = this.all[this.#indexedCount] as Hold;
      const to = hold.end === 'open' ? NEVER : hold.endLine;
      this.#byLines.add(hold.key, { hold, from: hold.enterLine, to });
    }
    return this.#byLines.touching(key, fromLine, toLine).map(({ hold }) => hold);
  }

  /** The open holds that must not coexist with this one, by what the lock promises. */
  rivalsOf(hold: Hold): readonly Hold[] {
    return blockersOf(this.#contract, hold, this.open(hold.key));
  }

  add(hold: Hold): void {
    this.all.push(hold);
    const previous = this.#latestByKey.get(hold.key);
    if (previous) previous.next = hold;
    this.#latestByKey.set(hold.key, hold);
    this.#openByKey.getOrInsert(hold.key, []).push(hold);
  }

  close(hold: Hold): void {
    const open = this.#openByKey.get(hold.key) ?? [];
    // Search from the end: holds without an `exit` pile up at the beginning.
    open.splice(open.lastIndexOf(hold), 1);
    if (open.length === 0) this.#openByKey.delete(hold.key);
  }
}
