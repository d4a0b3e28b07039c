/** Lets a limited number of tasks go on at once, in the order in which they asked. */
export class Slots {
  #free: number;
  readonly #urgent: (() => void)[] = [];
  readonly #waiting: (() => void)[] = [];

  constructor(atOnce: number) {
    this.#free = atOnce;
  }

  get hasQueue(): boolean {
    return this.#urgent.length + this.#waiting.length > 0;
  }

  /**
   * Disposing of the result lets the next task go on. An urgent task does not queue behind others.
   */
  async take(isUrgent = false): Promise<Disposable> {
    if (this.#free > 0) this.#free -= 1;
    else
      await new Promise<void>((resolve) => (isUrgent ? this.#urgent : this.#waiting).push(resolve));
    let isOver = false;
    return {
      [Symbol.dispose]: () => {
        if (isOver) return;
        isOver = true;
        const next = this.#urgent.shift() ?? this.#waiting.shift();
        if (next) next();
        else this.#free += 1;
      },
    };
  }
}
