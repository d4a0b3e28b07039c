/** The trials of a run that is under way. It can give up those that have not begun, and then ends early. */

export class RunningBatch<Trial extends { readonly name: string }> {
  readonly #planned: readonly Trial[];
  #begun = 0;
  #end: number;

  constructor(trials: readonly Trial[]) {
    this.#planned = trials;
    this.#end = trials.length;
  }

  /** Without those that it has given up. */
  get trials(): readonly Trial[] {
    return this.#planned.slice(0, this.#end);
  }

  get unbegun(): readonly Trial[] {
    return this.#planned.slice(this.#begun, this.#end);
  }

  /** @returns false if the step is a trial that it has given up */
  begin(step: string): boolean {
    const index = this.#planned.findIndex(({ name }) => name === step);
    this.#begun = index + 1;
    return index < this.#end;
  }

  /** @returns the later half of the trials that have not begun */
  giveUpHalf(): Trial[] {
    const half = this.unbegun.slice(Math.ceil(this.unbegun.length / 2));
    this.#end -= half.length;
    return half;
  }
}
