/**
 * A counting semaphore. It lets a limited number of tasks go on at once, in the order in which they
 * asked. For example, it keeps parallel runs from starting more programs than the CPUs can serve.
 * Unlike `p-limit`, it hands out slots that `using` frees, and lets urgent tasks go first.
 */

export class Slots {
  #free: number;
  readonly #urgent: (() => void)[] = [];
  readonly #waiting: (() => void)[] = [];

  constructor(atOnce: number) {
    this.#free = atOnce;
  }

  get isFull(): boolean {
    return this.#free === 0;
  }

  get hasQueue(): boolean {
    return this.#urgent.length + this.#waiting.length > 0;
  }

  /** Waits for a slot. Disposing of the result for the first time frees it. */
  async take(isUrgent = false): Promise<Disposable> {
    if (this.#free > 0) {
      this.#free -= 1;
    } else {
      const queue = isUrgent ? this.#urgent : this.#waiting;
      await new Promise<void>((resolve) => queue.push(resolve));
    }
    let isFreed = false;
    return {
      [Symbol.dispose]: () => {
        if (isFreed) return;
        isFreed = true;
        const next = this.#urgent.shift() ?? this.#waiting.shift();
        if (next) next();
        else this.#free += 1;
      },
    };
  }
}
