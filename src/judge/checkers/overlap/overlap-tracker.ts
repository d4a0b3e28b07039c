/** Finds pairs of conflicting holds of one key. A pair is reported when both holds have ended, since a late line may still prove that a holder was inside. */

import type { Hold } from '../../../history/holds.ts';
import { conflicts } from '../../../model/contract.ts';
import type { Nanos } from '../../../model/time.ts';

/** For each hold, this many overlapping holds are reported one by one. Later ones are only counted. */
const PAIRS_REPORTED = 200;

/** Two holds in the order of their entries: `entering` began before the `exit` of `inside`. */
export interface HoldPair {
  readonly inside: Hold;
  readonly entering: Hold;
  /** The end of each hold's lease, with the extensions confirmed when `entering` began. */
  readonly leaseEnds: ReadonlyMap<Hold, Nanos | undefined>;
}

export const pairOf = (inside: Hold, entering: Hold): HoldPair => ({
  inside,
  entering,
  leaseEnds: new Map([inside, entering].map((hold) => [hold, hold.grant?.leaseEnd])),
});

/** The overlapping holds of `last.inside` that are only counted: the lines of their `enter`, in order. */
export interface MorePairs {
  readonly last: HoldPair;
  readonly lines: readonly number[];
}

interface TrackedHold {
  readonly hold: Hold;
  /** The pairs in which it is `inside`. */
  readonly asInside: HoldPair[];
  /** The index of its first uncounted overlap in `enterLines`. */
  countedFrom: number | undefined;
  /** The pairs in which it is `entering`, and whose other hold has ended. */
  readonly asEntering: HoldPair[];
}

class KeyTracker {
  readonly holds = new Map<Hold, TrackedHold>();
  /** Holds whose overlaps are still reported one by one. */
  readonly #reporting = new Set<TrackedHold>();
  /** The lines of `enter` since the first hold reached the limit. */
  enterLines: number[] = [];

  open(hold: Hold): void {
    if (this.#reporting.size < this.holds.size) this.enterLines.push(hold.enterLine);
    else if (this.enterLines.length > 0) this.enterLines = [];
    for (const tracked of this.#reporting) {
      if (!conflicts(tracked.hold, hold)) continue;
      tracked.asInside.push(pairOf(tracked.hold, hold));
      if (tracked.asInside.length < PAIRS_REPORTED) continue;
      tracked.countedFrom = this.enterLines.length;
      this.#reporting.delete(tracked);
    }
    const tracked: TrackedHold = { hold, asInside: [], countedFrom: undefined, asEntering: [] };
    this.holds.set(hold, tracked);
    this.#reporting.add(tracked);
  }

  close(hold: Hold): TrackedHold | undefined {
    const tracked = this.holds.get(hold);
    if (!tracked) return undefined;
    this.holds.delete(hold);
    this.#reporting.delete(tracked);
    return tracked;
  }
}

export class OverlapTracker {
  readonly #onPair: (pair: HoldPair) => void;
  readonly #onMore: (pairs: MorePairs) => void;
  /** Keys with at least one overlap among their open holds. */
  readonly #keys = new Map<string, KeyTracker>();

  constructor(onPair: (pair: HoldPair) => void, onMore: (pairs: MorePairs) => void) {
    this.#onPair = onPair;
    this.#onMore = onMore;
  }

  /** `open`: the open holds of the key, in the order of their `enter`. */
  opened(hold: Hold, open: readonly Hold[]): void {
    const known = this.#keys.get(hold.key);
    if (known) known.open(hold);
    else if (open.length > 1) {
      const key = new KeyTracker();
      this.#keys.set(hold.key, key);
      for (const other of open) key.open(other);
    }
  }

  closed(hold: Hold): void {
    const key = this.#keys.get(hold.key);
    const tracked = key?.close(hold);
    if (!key || !tracked) return;
    for (const pair of tracked.asEntering) this.#onPair(pair);
    for (const pair of tracked.asInside) {
      const stillOpen = key.holds.get(pair.entering);
      if (stillOpen) stillOpen.asEntering.push(pair);
      else this.#onPair(pair);
    }
    const last = tracked.asInside.at(-1);
    if (last && tracked.countedFrom !== undefined && tracked.countedFrom < key.enterLines.length)
      this.#onMore({ last, lines: key.enterLines.slice(tracked.countedFrom) });
    if (key.holds.size === 0) this.#keys.delete(hold.key);
  }
}
