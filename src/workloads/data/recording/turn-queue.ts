/** Lets one piece of work go on at a time, in the order in which they have asked. */
export class TurnQueue {
  #last: Promise<void> = Promise.resolve();
  #open = 0;

  get isTaken(): boolean {
    return this.#open > 0;
  }

  get hasWaiters(): boolean {
    return this.#open > 1;
  }

  /** The turn ends when the result is disposed of for the first time. */
  async take(): Promise<Disposable> {
    const previous = this.#last;
    let end: (() => void) | undefined;
    this.#last = new Promise((resolve) => {
      end = resolve;
    });
    this.#open += 1;
    await previous;
    return {
      [Symbol.dispose]: () => {
        if (end) this.#open -= 1;
        end?.();
        end = undefined;
      },
    };
  }
}
