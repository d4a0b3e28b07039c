/**
 * Decides whether an attempt to acquire a lock was contended: whether other contenders held the key
 * at some time during the attempt, and left no room for it. A run without such an attempt has not
 * tested the lock.
 *
 * Times are line numbers of the run's history, so a hold that has already ended was in the way if
 * its last line comes after the attempt's first.
 */

import type { Hold } from '../../../history/hold.ts';
import type { Holds } from '../../../history/holds.ts';
import type { InvokedOperation } from '../../../history/pending-operations.ts';
import type { RunState } from '../../../history/run-state.ts';
import { blockersOf, type Contract } from '../../../model/contract.ts';
import type { EventOf } from '../../../model/event.ts';
import { endedIncarnation, holderIncarnation } from '../../../model/incarnation.ts';

/** A claim without `shared` is exclusive. */
const EXCLUSIVE_CLAIM = {};

/**
 * The last contender whose hold blocked a key, and the last before it. Both are needed, because a
 * contender's own hold does not count against its attempt.
 */
interface LastHolds {
  contender: string;
  /** The last line of its hold. */
  line: number;
  /** The last line of any other contender's hold; 0 if there was none. */
  othersLine: number;
}

export class Contention {
  readonly #holds: Holds;
  readonly #contract: Contract;
  /** Each key's last blocking holds, separately for exclusive attempts and for readers. */
  readonly #lastHolds = {
    exclusive: new Map<string, LastHolds>(),
    shared: new Map<string, LastHolds>(),
  };
  /**
   * Killed contenders whose death is not recorded yet. They may be dead from the `kill` line on.
   */
  readonly #killed = new Set<string>();

  constructor({ holds, contract }: RunState) {
    this.#contract = contract;
    this.#holds = holds;
  }

  killed(event: EventOf<'kill'>): void {
    this.#killed.add(endedIncarnation(event));
  }

  died(event: EventOf<'death'>): void {
    this.#killed.delete(endedIncarnation(event));
  }

  #isKilled(hold: Hold): boolean {
    return this.#killed.size > 0 && this.#killed.has(holderIncarnation(hold));
  }

  /** Remembers a hold that has ended, if the lock was full with it. */
  closed(hold: Hold): void {
    const holders = [hold, ...this.#holds.open(hold.key).filter((open) => open !== hold)];
    const hadRoom = blockersOf(this.#contract, EXCLUSIVE_CLAIM, holders).length === 0;
    if (hadRoom) return;
    this.#remember(hold, this.#lastHolds.exclusive);
    if (this.#contract.readWrite && !hold.shared) this.#remember(hold, this.#lastHolds.shared);
  }

  #remember(hold: Hold, lastHolds: Map<string, LastHolds>): void {
    const { key, contender } = hold;
    // A killed holder blocked others only until the last line that proves that it was alive.
    const line = this.#isKilled(hold) ? hold.certainLine : hold.endLine;
    const last = lastHolds.get(key);
    if (!last) {
      lastHolds.set(key, { contender, line, othersLine: 0 });
    } else if (last.contender === contender) {
      last.line = Math.max(last.line, line);
    } else if (line < last.line) {
      last.othersLine = Math.max(last.othersLine, line);
    } else {
      last.othersLine = last.line;
      last.contender = contender;
      last.line = line;
    }
  }

  /**
   * Whether this attempt was contended. Call it at the attempt's outcome, or after the last line.
   */
  wasContended({ event: { writer: asker, key, shared }, line }: InvokedOperation): boolean {
    const last = this.#lastHolds[shared ? 'shared' : 'exclusive'].get(key);
    const othersLine = last?.contender === asker ? last.othersLine : last?.line;
    const wasBlockedByEndedHold = (othersLine ?? 0) > line;
    if (wasBlockedByEndedHold) return true;
    // A killed holder counts only if it was still alive after the attempt began.
    const isRival = (hold: Hold): boolean =>
      hold.contender !== asker && (hold.certainLine > line || !this.#isKilled(hold));
    return blockersOf(this.#contract, { shared }, this.#holds.open(key).filter(isRival)).length > 0;
  }
}
