/**
 * Recognises the stories that a busy machine could distort, so that the scheduler runs nothing
 * beside them. A story is the list of steps and expectations of one run.
 */

import { effectsOf } from '../../model/fault-kinds.ts';
import { faultsOf, type Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

/** Beside other runs, replies take this long without any fault. */
const SHORT_DELAY: Millis = 10;

/**
 * Whether the story has a threshold, such as a longest wait for the lock. That does not depend on
 * the seed, so all machines of `--shard` agree on it.
 */
export const dependsOnTiming = (story: Story): boolean => (story.thresholds ?? []).length > 0;

/**
 * A short delay, too, can be told from noise only on an idle machine.
 * @param story must come from a plan, in which the random faults have been drawn
 */
export const runsAlone = (story: Story): boolean =>
  dependsOnTiming(story) ||
  faultsOf(story).some(
    ({ kind, latency }) => effectsOf(kind).delaysLinks && Number(latency) <= SHORT_DELAY,
  );
