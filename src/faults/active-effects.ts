/**
 * Lets several faults act on one target at the same time, and be healed in any order. For example,
 * two faults step the clock of one server by +3 s and +2 s, so it is 5 s ahead. When the first is
 * healed, it must still be 2 s ahead. Each fault adds or removes only its own value, and the target
 * is then set from all values that remain.
 */
import pLimit, { type LimitFunction } from 'p-limit';

/** An object, so that two effects with the same value stay distinct in a set. */
interface Effect {
  readonly value: number;
}

/** `inject` adds the effect, and `heal` removes it. Each may be called again after a failure. */
interface EffectActions {
  inject(): Promise<void>;
  heal(): Promise<void>;
}

export class ActiveEffects {
  readonly #effects = new Map<string, ReadonlySet<Effect>>();
  /** The changes of each target are applied one after the other, so that the last one wins. */
  readonly #queues = new Map<string, LimitFunction>();

  valuesFor(target: string): number[] {
    return [...(this.#effects.get(target) ?? [])].map(({ value }) => value);
  }

  /**
   * Prepares the effect of one fault. After each injection and healing, `apply` gets the values of
   * all effects on the target, and must set it accordingly.
   */
  add(
    target: string,
    value: number,
    apply: (all: readonly number[]) => void | Promise<void>,
  ): EffectActions {
    const own: Effect = { value };
    const oneAtATime = this.#queues.getOrInsertComputed(target, () => pLimit(1));
    const change = (effects: ReadonlySet<Effect>): Promise<void> => {
      this.#effects.set(target, effects);
      return oneAtATime(() => apply(this.valuesFor(target)));
    };
    const otherEffects = (): Effect[] =>
      [...(this.#effects.get(target) ?? [])].filter((effect) => effect !== own);
    return {
      inject: () => change(new Set([...otherEffects(), own])),
      heal: () => change(new Set(otherEffects())),
    };
  }
}
