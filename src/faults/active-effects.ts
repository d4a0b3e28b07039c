/**
 * Combines the effects of several faults on one target, such as the steps of one node's clock. Each
 * fault adds its own effect, and removes it when it is healed. The effects of the others stay.
 */
interface Effect {
  readonly value: number;
}

/** Each may be called again after a failure. */
interface EffectActions {
  inject(): Promise<void>;
  heal(): Promise<void>;
}

export class ActiveEffects {
  readonly #effects = new Map<string, ReadonlySet<Effect>>();
  /** Changes of a target are applied one after the other, so that the last one stays. */
  readonly #last = new Map<string, Promise<void>>();

  /** The values of all effects on the target. */
  valuesFor(target: string): number[] {
    return [...(this.#effects.get(target) ?? [])].map(({ value }) => value);
  }

  /**
   * The effect of one fault. `apply` gets the values of all effects, and sets the target
   * accordingly.
   */
  add(
    target: string,
    value: number,
    apply: (all: readonly number[]) => void | Promise<void>,
  ): EffectActions {
    const own: Effect = { value };
    const change = (effects: ReadonlySet<Effect>): Promise<void> => {
      this.#effects.set(target, effects);
      const before = this.#last.get(target) ?? Promise.resolve();
      const applied = before.catch(() => {}).then(() => apply(this.valuesFor(target)));
      this.#last.set(target, applied);
      return applied;
    };
    const otherEffects = (): Effect[] =>
      [...(this.#effects.get(target) ?? [])].filter((one) => one !== own);
    return {
      inject: () => change(new Set([...otherEffects(), own])),
      heal: () => change(new Set(otherEffects())),
    };
  }
}

export const sum = (values: readonly number[]): number =>
  values.reduce((total, value) => total + value, 0);
