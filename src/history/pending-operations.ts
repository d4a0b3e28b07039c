/**
 * The operations of one contender that have no outcome yet: usually one, and two during an
 * extension.
 */
import type { EventOf, Outcome } from '../model/event.ts';

/** The `invoke` line of an operation. */
export interface InvokedOperation {
  readonly event: EventOf<'invoke'>;
  readonly line: number;
}

export class PendingOperations {
  /**
   * Kept outside the list: filling and emptying a list for each operation costs more than the rest.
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
    const at = this.#earlier.findIndex(({ event }) => event.op === op);
    if (at !== -1) return this.#earlier.splice(at, 1)[0];
    return this.#unknown?.event.op === op ? this.#unknown : undefined;
  }

  get all(): readonly InvokedOperation[] {
    return this.#latest ? [...this.#earlier, this.#latest] : this.#earlier;
  }
}
