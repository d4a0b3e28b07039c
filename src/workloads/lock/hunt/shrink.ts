/**
 * Finds the smallest story in which a lock still fails three times out of three. The search is
 * greedy: it keeps each reduction that still fails, and goes on from there.
 */

import type { Story } from '../../../model/scenario.ts';
import { type Reduction, reductionsOf } from './reductions.ts';

export interface ShrinkOptions {
  /** Whether the lock fails for the same cause in every one of `runs` runs. */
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
    const promising = candidates.filter((_, index) => screened[index]);
    for (const { name } of candidates.filter((_, index) => !screened[index])) rejected.add(name);
    for (const candidate of promising) {
      // An earlier candidate of this round may have been accepted.
      const current = smaller.at(-1) ?? story;
      const outcome = await confirm(candidate, smallest, current, fails);
      if (outcome === 'rejected') rejected.add(candidate.name);
      else if (outcome !== 'needless') smaller.push(outcome);
    }
  }
  return smaller;
};

/**
 * Makes the remaining runs of a reduction that has failed once on the story `screenedOn`. If
 * another reduction was accepted meanwhile, this one is applied to the `current` story, and needs
 * all three runs there. It may also have become needless.
 * @returns the smaller story, if it failed each time
 */
const confirm = async (
  candidate: Reduction,
  screenedOn: Story,
  current: Story,
  fails: ShrinkOptions['fails'],
): Promise<Story | 'rejected' | 'needless'> => {
  const isUnchanged = current === screenedOn;
  const reduction = isUnchanged
    ? candidate
    : reductionsOf(current).find(({ name }) => name === candidate.name);
  if (!reduction) return 'needless';
  return (await fails(reduction.story, isUnchanged ? 2 : 3)) ? reduction.story : 'rejected';
};
