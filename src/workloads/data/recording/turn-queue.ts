import pLimit from 'p-limit';

/** Gives out one turn at a time, in order. A caller can end its turn in the middle of its work. */
export class TurnQueue {
  readonly #limit = pLimit(1);

  get isTaken(): boolean {
    return this.#limit.activeCount > 0;
  }

  get hasWaiters(): boolean {
    return this.#limit.pendingCount > 0;
  }

  /** The turn ends when the result is disposed of for the first time. */
  take(): Promise<Disposable> {
    return new Promise((begin) => {
      void this.#limit(() => new Promise<void>((end) => begin({ [Symbol.dispose]: end })));
    });
  }
}
