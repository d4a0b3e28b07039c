/**
 * Looks for the pairs of two different recorded requests. That takes several replays for each, so
 * it comes after the races of each request with itself, and hands over a few pairs at a time.
 */

import type { PairCounts } from '../../../../model/stored/recording.ts';
import type { Candidate, Candidates } from './candidate-pairs.ts';
import { type Fate, PairFinder } from './pair-finder.ts';
import type { RacePlan } from './race-plan.ts';
import type { Replayer, Variant } from './replayer.ts';
import type { RecordingScope } from './scope.ts';

const MOST_PAIRS_TRIED = 1_000;
/**
 * Each run writes the whole profile into its history after a portion, so a portion is at least a
 * `share` of the pairs so far. It has `raced` pairs, unless a run is waiting for it.
 */
const PORTION = { raced: 4, share: 0.15, tried: 60 };

/** The candidates for one pair. */
type Choice = readonly Candidate[];

interface PortionOptions {
  /** Gets a route that no longer replays, and says whether a new run may mend that. */
  readonly onBreak: (route: string, why: string) => boolean;
  /** Whether another run has nothing to race. */
  readonly isAwaited: () => boolean;
}

const variantsIn = (choice: Choice): Variant[] => choice[0]?.map(({ variant }) => variant) ?? [];

export class PairSearch {
  readonly plan: RacePlan;
  #waiting: readonly Choice[];
  readonly #fates: Fate[] = [];
  /** The pairs that need no replay, since they share no table or key. */
  readonly #apart: number;
  readonly #overLimit: number;

  constructor(plan: RacePlan, { choices, unrelated }: Candidates, scope: RecordingScope) {
    const isOwn = (variants: readonly Variant[]): boolean =>
      scope.hasPair(variants.map(({ request }) => request.route));
    const own = choices.filter((choice) => isOwn(variantsIn(choice)));
    this.plan = plan;
    this.#waiting = own.slice(0, MOST_PAIRS_TRIED);
    this.#overLimit = own.length - this.#waiting.length;
    this.#apart = unrelated.filter(isOwn).length;
  }

  #countOf(wanted: Fate): number {
    return this.#fates.filter((fate) => fate === wanted).length;
  }

  /** How many more pairs will be raced, by the share so far. The first guess is one in three. */
  get likelyPairsLeft(): number {
    return (this.#waiting.length * (this.#countOf('raced') + 1)) / (this.#fates.length + 3);
  }

  get counts(): PairCounts {
    return {
      unrelated: this.#apart + this.#countOf('unrelated'),
      withoutData: this.#countOf('without-data'),
      overLimit: this.#overLimit,
      left: this.#waiting.length,
    };
  }

  /**
   * Adds the next portion of pairs to the plan.
   * @returns false if some pairs must be tried again in a new run
   * @throws StoreError
   */
  async advance(replayer: Replayer, { onBreak, isAwaited }: PortionOptions): Promise<boolean> {
    const finder = new PairFinder(replayer, this.plan);
    const fates = new Map<Choice, Fate>();
    const choicesWith = (wanted: Fate): Choice[] =>
      [...fates.keys()].filter((choice) => fates.get(choice) === wanted);
    for (const choice of this.#waiting.slice(0, PORTION.tried)) {
      fates.set(choice, await finder.addAny(choice));
      const size = Math.max(
        isAwaited() ? 1 : PORTION.raced,
        PORTION.share * this.#countOf('raced'),
      );
      if (choicesWith('raced').length >= size) break;
    }
    // A request whose token has expired works on no data at all. So if a pair has found no data,
    // check that its requests still work on their own.
    const failed = choicesWith('without-data');
    let stillReplays = true;
    for (const variant of new Set(failed.flatMap(variantsIn))) {
      if (!finder.failing.has(variant)) continue;
      const why = replayer.whyBroken(
        variant,
        await replayer.replay(variant),
        variant.profile.recorded,
      );
      if (why !== undefined && onBreak(variant.request.route, why)) stillReplays = false;
    }
    if (!stillReplays) {
      this.plan.unfitHosts.clear();
      for (const choice of failed) fates.delete(choice);
    }
    this.#fates.push(...fates.values());
    this.#waiting = this.#waiting.filter((choice) => !fates.has(choice));
    return stillReplays;
  }
}
