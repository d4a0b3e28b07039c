/** Finds the smallest story in which a lock still fails three times out of three. */
import type { Story } from '../../../model/scenario.ts';
import { reductionsOf } from './reductions.ts';

export interface ShrinkOptions {
  /** Whether the lock fails for the same cause in each of so many runs. */
  readonly fails: (story: Story, runs: number) => Promise<boolean>;
  /** How many candidates to try at once. */
  readonly jobs: number;
  readonly signal: AbortSignal;
  readonly onStory?: (smallest: Story) => void;
}

/**
 * Most reductions take away something that the failure needs. So several are screened at once, with
 * one run each, and a rejected one is not tried again.
 * @returns the stories that still failed, each smaller than the one before
 */
export const shrink = async (
  story: Story,
  { fails, jobs, signal, onStory }: ShrinkOptions,
): Promise<Story[]> => {
  const smaller: Story[] = [];
  const rejected = new Set<string>();
  while (!signal.aborted) {
    const smallest = smaller.at(-1) ?? story;
    onStory?.(smallest);
    const candidates = reductionsOf(smallest)
      .filter(({ name }) => !rejected.has(name))
      .slice(0, jobs);
    if (candidates.length === 0) break;
    const screened = await Promise.all(candidates.map((candidate) => fails(candidate.story, 1)));
    for (const [index, { name }] of candidates.entries()) {
      // An earlier candidate may have changed the story, and made this one needless.
      const current = smaller.at(-1) ?? story;
      const candidate =
        current === smallest
          ? candidates[index]
          : reductionsOf(current).find((one) => one.name === name);
      if (screened[index] && !candidate) continue;
      if (
        screened[index] &&
        candidate &&
        (await fails(candidate.story, current === smallest ? 2 : 3))
      ) {
        smaller.push(candidate.story);
      } else {
        rejected.add(name);
      }
    }
  }
  return smaller;
};
