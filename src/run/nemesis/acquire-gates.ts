/**
 * Decides which contenders may ask for the lock. A scenario closes acquire gates with the step
 * `keep`, and opens them with `let`. This class remembers those choices, and follows the history to
 * know who is waiting at a gate.
 */

import type { HistoryEvent } from '../../model/event.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';

export class AcquireGates {
  readonly #contenders: ContenderControl;
  readonly #closed: Set<string>;
  readonly #waiting = new Set<string>();

  constructor(contenders: ContenderControl, initiallyClosed: readonly string[]) {
    this.#contenders = contenders;
    this.#closed = new Set(initiallyClosed);
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    if (event.type === 'gate' && event.gate === 'acquire') {
      if (event.state === 'waiting') this.#waiting.add(event.writer);
      else this.#waiting.delete(event.writer);
    }
    if (event.type === 'death') this.#waiting.delete(event.contender);
  }

  get waiting(): ReadonlySet<string> {
    return this.#waiting;
  }

  async let(names: readonly string[]): Promise<void> {
    for (const name of names) this.#closed.delete(name);
    await Promise.all(names.map((name) => this.#contenders.gate(name, 'acquire', 'open')));
  }

  async keep(names: readonly string[]): Promise<void> {
    for (const name of names) this.#closed.add(name);
    await Promise.all(names.map((name) => this.#contenders.gate(name, 'acquire', 'closed')));
  }

  /** Opens all gates but those that the scenario keeps closed. */
  async open(): Promise<void> {
    const names = this.#contenders.askers.filter((name) => !this.#closed.has(name));
    await Promise.all(names.map((name) => this.#contenders.gate(name, 'acquire', 'open')));
  }
}
