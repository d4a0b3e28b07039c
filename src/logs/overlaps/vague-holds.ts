/**
 * Pairs lines that name a lock in other words than its events do, such as `took orders` and
 * `freed orders`. Such a pair proves no overlap. It prevents a pass if it would be one.
 */
import { blockersOf, type Claim, type Contract } from '../../model/contract.ts';
import type { LogLine } from '../time/chronology.ts';

interface Entry extends Claim {
  readonly who: string;
  readonly key: string;
  readonly enter: LogLine;
}

type Meeting = readonly [vague: Entry & { readonly exit: LogLine }, other: Entry];

/** Most vague lines, such as `got 4711`, never get a second one. The oldest are forgotten. */
const KEYS_KEPT = 10_000;
const WORKERS_KEPT = 100;

export class VagueHolds {
  readonly #contractOf: (key: string) => Contract;
  #open = new Map<string, { readonly entry: Entry; met?: Entry | undefined }[]>();
  /**
   * By name: the first pair that met another holder. The name may turn out not to be that of a
   * lock.
   */
  readonly meetings = new Map<string, Meeting>();

  constructor(contractOf: (key: string) => Contract) {
    this.#contractOf = contractOf;
  }

  /**
   * `holders`: the workers that certainly have this lock. Their vague lines describe their work.
   */
  enter(entry: Entry, holders: readonly Entry[]): void {
    const { who, key } = entry;
    const open = this.#open.get(key) ?? [];
    if (holders.some((hold) => hold.who === who) || open.some((hold) => hold.entry.who === who)) {
      return;
    }
    if (this.#open.size >= 2 * KEYS_KEPT) this.#open = new Map([...this.#open].slice(KEYS_KEPT));
    this.#open.set(key, [...open.slice(-WORKERS_KEPT), { entry }]);
    this.#meet(key, holders);
  }

  /** Call it when a worker has certainly entered, and is among the `holders`. */
  granted({ who, key }: Entry, holders: readonly Entry[]): void {
    this.#take(who, key);
    this.#meet(key, holders);
  }

  exit(who: string, key: string, exit: LogLine): void {
    const own = this.#take(who, key);
    if (own?.met && !this.meetings.has(key)) {
      this.meetings.set(key, [{ ...own.entry, exit }, own.met]);
    }
  }

  #meet(key: string, holders: readonly Entry[]): void {
    const open = this.#open.get(key);
    if (!open) return;
    const everyone = [...holders, ...open.map(({ entry }) => entry)];
    for (const hold of open) {
      hold.met ??= blockersOf(this.#contractOf(key), hold.entry, everyone)[0];
    }
  }

  #take(who: string, key: string) {
    const open = this.#open.get(key) ?? [];
    const index = open.findIndex(({ entry }) => entry.who === who);
    return index === -1 ? undefined : open.splice(index, 1)[0];
  }
}
