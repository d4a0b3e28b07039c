/**
 * Makes several commands send their HTTP requests one at a time, in a given order. For example, the
 * order `[0, 1, 1, 0]` lets the first command send one request, the second two, and the first one
 * more. A command that has ended loses its remaining turns. After the last turn, any further
 * requests go on one at a time, as they come.
 */

export class Turns {
  readonly #order: number[];
  readonly #waiting: { readonly command: number; readonly resume: () => void }[] = [];
  readonly #ended = new Set<number>();
  #isTaken = false;

  constructor(order: readonly number[]) {
    this.#order = [...order];
  }

  async take(command: number): Promise<Disposable> {
    await new Promise<void>((resume) => {
      this.#waiting.push({ command, resume });
      this.#advance();
    });
    return {
      [Symbol.dispose]: () => {
        this.#isTaken = false;
        this.#advance();
      },
    };
  }

  end(command: number): void {
    this.#ended.add(command);
    this.#advance();
  }

  #advance(): void {
    if (this.#isTaken) return;
    while (this.#ended.has(this.#order[0] ?? -1)) this.#order.shift();
    const [next] = this.#order;
    const index = this.#waiting.findIndex(({ command }) => next === undefined || command === next);
    if (index === -1) return;
    this.#order.shift();
    this.#isTaken = true;
    this.#waiting.splice(index, 1)[0]?.resume();
  }
}
