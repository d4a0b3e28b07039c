/** Lets runs share the machine, and gives it to one run alone on request. Requests are served in order. */
export class SharedMachine {
  #allHaveLeft: Promise<unknown> = Promise.resolve();
  #isShared: Promise<unknown> = Promise.resolve();

  /** Disposing of the result leaves the machine. A run must leave before it enters again. */
  async enter(how: 'beside others' | 'alone'): Promise<Disposable> {
    const mayEnter = how === 'alone' ? this.#allHaveLeft : this.#isShared;
    let leave = (): void => {};
    const hasLeft = new Promise<void>((resolve) => {
      leave = resolve;
    });
    this.#allHaveLeft = this.#allHaveLeft.then(() => hasLeft);
    if (how === 'alone') this.#isShared = hasLeft;
    await mayEnter;
    return { [Symbol.dispose]: leave };
  }
}
