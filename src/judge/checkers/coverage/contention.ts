/**
 * Whether other contenders held the key during an attempt to acquire it, and left no room for it.
 */

import type { Hold, Holds, InvokedOperation } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { blockersOf, type Contract } from '../../../model/contract.ts';
import type { EventOf } from '../../../model/event.ts';
import { endedIncarnation, holderIncarnation } from '../../../model/life.ts';

/**
 * The last holder of a key, the last line of its hold, and the last line of any other contender's
 * hold.
 */
interface LastHolds {
  contender: string;
  line: number;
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

  closed(hold: Hold): void {
    if (
      blockersOf(this.#contract, {}, [
        hold,
        ...this.#holds.open(hold.key).filter((open) => open !== hold),
      ]).length === 0
    ) {
      return;
    }
    this.#remember(hold, this.#lastHolds.exclusive);
    if (this.#contract.readWrite && !hold.shared) this.#remember(hold, this.#lastHolds.shared);
  }

  #remember(hold: Hold, lastHolds: Map<string, LastHolds>): void {
    const { key, contender } = hold;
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

  /** Call it at the attempt's outcome, or after the last line. */
  during({ event: { writer, key, shared }, line }: InvokedOperation): boolean {
    const last = this.#lastHolds[shared ? 'shared' : 'exclusive'].get(key);
    const othersLine = last?.contender === writer ? last.othersLine : last?.line;
    const isRival = (hold: Hold): boolean =>
      hold.contender !== writer && (hold.certainLine > line || !this.#isKilled(hold));
    return (
      (othersLine ?? 0) > line ||
      blockersOf(this.#contract, { shared }, this.#holds.open(key).filter(isRival)).length > 0
    );
  }
}
