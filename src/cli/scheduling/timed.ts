/** Finds stories that a busy machine could distort. They run alone. */
import { effectsOf } from '../../model/fault-kinds.ts';
import { faultsOf, type Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

/** Beside other runs, replies take this long without any fault. */
const SHORT_DELAY: Millis = 10;

/** Whether it has a threshold. That does not depend on the seed, so all shards agree on it. */
export const dependsOnTiming = (story: Story): boolean => (story.thresholds ?? []).length > 0;

/**
 * A short delay can be proved only on an idle machine. `story`: of a plan, in which random faults
 * have been drawn.
 */
export const runsAlone = (story: Story): boolean =>
  dependsOnTiming(story) ||
  faultsOf(story).some(
    ({ kind, latency }) => effectsOf(kind).delaysLinks && Number(latency) <= SHORT_DELAY,
  );
