/**
 * Recognises the stories that a busy machine could distort, so that the scheduler runs nothing
 * beside them.
 */

import { effectsOf } from '../../model/fault-kinds.ts';
import { faultsOf, type Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

/** While other runs load the machine, replies take this long even without a fault. */
const SHORT_DELAY: Millis = 10;

/**
 * Whether the story sets a limit on a measurement, such as the longest wait for the lock. The
 * answer does not depend on the random seed, so all machines of `--shard` agree on it.
 */
export const dependsOnTiming = (story: Story): boolean => (story.thresholds ?? []).length > 0;

/**
 * Whether the run needs the machine to itself: it has such a limit, or it injects a network delay
 * so short that only an idle machine can tell it from noise.
 * @param story must come from a planned run, whose random faults have already been chosen
 */
export const runsAlone = (story: Story): boolean =>
  dependsOnTiming(story) ||
  faultsOf(story).some(
    ({ kind, latency }) => effectsOf(kind).delaysLinks && Number(latency) <= SHORT_DELAY,
  );
