/**
 * Lengthens the time limits of a story's steps and of its recovery, for a lock whose lease or holds
 * are longer than the story was written for.
 */

import { DEFAULT_LIMIT, type Step, type Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';

/** How many holds may have to pass before the step's trigger comes. */
export const holdsAwaited = ({ when }: Step, { workload }: Story): number => {
  // A `gate` trigger waits for `after` holds, and then for every contender to finish its current
  // one.
  if (when.on === 'gate') return when.after + workload.contenders;
  return when.on === 'event' ? (when.count ?? 1) : 0;
};

interface LongerLimits {
  /** This is applied first, to every limit and to each step's `atLatest`. */
  readonly scale?: (limit: Millis) => Millis;
  /** The time to add to this step's limit. */
  readonly forStep?: (step: Step) => Millis;
  /** The time to add to the recovery's limit. */
  readonly forRecovery?: Millis;
  /** Replaces the number of grants that the recovery waits for. */
  readonly grants?: number;
}

export const withLongerLimits = (
  story: Story,
  {
    scale = (limit) => limit,
    forStep = () => 0,
    forRecovery = 0,
    grants = story.recovery.grants,
  }: LongerLimits,
): Story => ({
  ...story,
  steps: story.steps.map((step) => ({
    ...step,
    limit: scale(step.limit ?? DEFAULT_LIMIT) + forStep(step),
    ...(step.atLatest !== undefined && { atLatest: scale(step.atLatest) }),
  })),
  recovery: { ...story.recovery, grants, within: scale(story.recovery.within) + forRecovery },
});
