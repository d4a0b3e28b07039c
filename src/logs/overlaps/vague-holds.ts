/**
 * Tracks vague holds for `OverlapFinder`. A log may say `acquired lock orders` in most lines, and
 * `took orders` and `freed orders` in others. Those two lines are vague: they may be a hold, or be
 * about something else. Such a pair never proves an overlap, but it prevents a pass if it would be
 * one.
 */
import { blockersOf, type Claim } from '../../model/contract.ts';
import type { Contract } from '../../model/stored/contract.ts';
import type { LogLine } from '../time/chronology.ts';

interface HoldStart extends Claim {
  readonly who: string;
  readonly key: string;
  readonly enter: LogLine;
}

/** A complete vague hold, and another hold that was open at the same time. */
type VagueOverlap = readonly [vague: HoldStart & { readonly exit: LogLine }, other: HoldStart];

/**
 * Most vague lines, such as `got 4711`, are never followed by an exit, so the oldest open holds are
 * forgotten.
 */
const KEYS_KEPT = 10_000;
const WORKERS_KEPT = 100;

export class VagueHolds {
  readonly #contractOf: (key: string) => Contract;
  /**
   * For each name, the vague holds that have not ended, each with the first hold that it
   * overlapped.
   */
  #open = new Map<string, { readonly start: HoldStart; overlapped?: HoldStart | undefined }[]>();
  /**
   * For each name, the first vague hold that overlapped another hold. The name may turn out not to
   * be that of a lock.
   */
  readonly overlaps = new Map<string, VagueOverlap>();

  constructor(contractOf: (key: string) => Contract) {
    this.#contractOf = contractOf;
  }

  /**
   * Begins a vague hold. `holders` are the workers that certainly have this lock. A vague line of
   * one of them only describes its work, and is ignored.
   */
  enter(start: HoldStart, holders: readonly HoldStart[]): void {
    const { who, key } = start;
    const open = this.#open.get(key) ?? [];
    if (holders.some((hold) => hold.who === who) || open.some((hold) => hold.start.who === who)) {
      return;
    }
    if (this.#open.size >= 2 * KEYS_KEPT) this.#open = new Map([...this.#open].slice(KEYS_KEPT));
    this.#open.set(key, [...open.slice(-WORKERS_KEPT), { start }]);
    this.#noteOverlaps(key, holders);
  }

  /**
   * Call it when a worker has certainly entered, and is among the `holders`. That replaces its
   * vague hold.
   */
  granted({ who, key }: HoldStart, holders: readonly HoldStart[]): void {
    this.#removeOpenHold(who, key);
    this.#noteOverlaps(key, holders);
  }

  /**
   * Ends a vague hold. Only now does its overlap count, since one vague line alone means little.
   */
  exit(who: string, key: string, exit: LogLine): void {
    const own = this.#removeOpenHold(who, key);
    if (own?.overlapped && !this.overlaps.has(key)) {
      this.overlaps.set(key, [{ ...own.start, exit }, own.overlapped]);
    }
  }

  #noteOverlaps(key: string, holders: readonly HoldStart[]): void {
    const open = this.#open.get(key);
    if (!open) return;
    const everyone = [...holders, ...open.map(({ start }) => start)];
    for (const hold of open) {
      hold.overlapped ??= blockersOf(this.#contractOf(key), hold.start, everyone)[0];
    }
  }

  #removeOpenHold(who: string, key: string) {
    const open = this.#open.get(key) ?? [];
    const index = open.findIndex(({ start }) => start.who === who);
    return index === -1 ? undefined : open.splice(index, 1)[0];
  }
}
