/**
 * The gates of one asker. For example, a scenario closes the exit gate of `c1`, so that its fault
 * certainly hits a holder, and then opens the acquire gate of `c2`. Each wait is recorded in the
 * history.
 */

import { addAbortListener } from 'node:events';
import type { GateLine, GateName } from '../../model/stored/contender-lines.ts';
import type { Millis } from '../../model/time.ts';

interface ClosedGate {
  /** The longest wait at it. Undefined if there is no limit. */
  readonly atMost: Millis | undefined;
  readonly open: () => void;
  readonly opened: Promise<void>;
}

export class Gates {
  readonly #closed = new Map<GateName, ClosedGate>();
  readonly #record: (line: GateLine) => void;
  readonly #whenUnpaused: () => Promise<void>;

  constructor(record: (line: GateLine) => void, whenUnpaused = async (): Promise<void> => {}) {
    this.#record = record;
    this.#whenUnpaused = whenUnpaused;
  }

  close(gate: GateName, atMost?: Millis): void {
    if (this.#closed.has(gate)) return;
    const { promise: opened, resolve: open } = Promise.withResolvers<void>();
    this.#closed.set(gate, { atMost, open, opened });
  }

  open(gate: GateName): void {
    this.#closed.get(gate)?.open();
    this.#closed.delete(gate);
  }

  openAll(): void {
    for (const gate of [...this.#closed.keys()]) this.open(gate);
  }

  /**
   * Resolves at once if the gate is open. Otherwise it waits until it opens, its time limit is
   * over, or `signal` aborts.
   */
  async pass(gate: GateName, signal?: AbortSignal): Promise<void> {
    const closed = this.#closed.get(gate);
    if (!closed) return;
    this.#record({ type: 'gate', gate, state: 'waiting' });
    const { promise: givenUp, resolve: giveUp } = Promise.withResolvers<unknown>();
    const timer = closed.atMost === undefined ? undefined : setTimeout(giveUp, closed.atMost);
    using _ = signal && addAbortListener(signal, giveUp);
    await Promise.race([closed.opened, givenUp]).then(this.#whenUnpaused);
    clearTimeout(timer);
    this.#record({ type: 'gate', gate, state: 'passed', ...(signal?.aborted && { early: true }) });
  }
}
