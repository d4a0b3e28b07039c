/**
 * Matches the outcomes of one contender's operations with their `invoke` lines. A contender usually
 * has one pending operation, and two while it extends its lease.
 */

import type { EventOf, Outcome } from '../model/event.ts';

export interface InvokedOperation {
  readonly event: EventOf<'invoke'>;
  readonly line: number;
}

export interface EndedOperation<O extends Outcome = Outcome> {
  /** Undefined if the history lacks its `invoke` line. */
  readonly invoked: InvokedOperation | undefined;
  readonly outcome: O;
  /** The line of the outcome. */
  readonly line: number;
}

export class PendingOperations {
  /**
   * The latest operation is kept outside the list for speed: filling and emptying a list for each
   * operation would cost more than the rest of this class.
   */
  #latest: InvokedOperation | undefined;
  readonly #earlier: InvokedOperation[] = [];
  /** The last operation with an unknown outcome (`info`). Its outcome may still follow. */
  #unknown: InvokedOperation | undefined;

  begin(invoked: InvokedOperation): void {
    if (this.#latest) this.#earlier.push(this.#latest);
    this.#latest = invoked;
  }

  /** @returns the operation that this outcome ends, if its `invoke` is known */
  end({ op, type }: Outcome): InvokedOperation | undefined {
    const latest = this.#latest;
    const isLatest = latest?.event.op === op;
    if (isLatest) this.#latest = undefined;
    const invoked = isLatest ? latest : this.#endEarlier(op);
    if (type === 'info' && invoked) this.#unknown = invoked;
    return invoked;
  }

  #endEarlier(op: number): InvokedOperation | undefined {
    const index = this.#earlier.findIndex(({ event }) => event.op === op);
    if (index !== -1) return this.#earlier.splice(index, 1)[0];
    return this.#unknown?.event.op === op ? this.#unknown : undefined;
  }

  get all(): readonly InvokedOperation[] {
    return this.#latest ? [...this.#earlier, this.#latest] : this.#earlier;
  }
}
