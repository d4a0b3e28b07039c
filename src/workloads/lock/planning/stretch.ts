/** Stretches the test's own times for a slow machine. A time that the user has set stays. */

import type { LockDefinition } from '../../../model/lock.ts';
import type { Story } from '../../../model/scenario.ts';
import type { Overrides } from '../../../run/planning/overrides.ts';
import { withLease } from './for-custom-lock.ts';
import { withLongerLimits } from './limits.ts';

/** The options with which the built-in locks limit their wait for a server. */
const TIMEOUTS = ['timeout', 'nodeTimeout'];

/** A story may depend on a timeout that it sets itself, so only the defaults are stretched. */
const timeoutsOf = ({ options }: LockDefinition, factor: number): Record<string, string> =>
  Object.fromEntries(
    TIMEOUTS.flatMap((name) =>
      options[name] ? [[name, String(factor * Number(options[name].read({})))]] : [],
    ),
  );

/** Call it before the story is adapted to its lock, which restores a lease that is fixed. */
export const stretched = (story: Story, lock: LockDefinition, overrides: Overrides): Story => {
  const { stretch: factor, chosen, ttl, holdTime } = overrides;
  const isUsersOwnScenario = chosen === undefined;
  if (factor === undefined || isUsersOwnScenario) return story;
  // What a story expects of a built-in lock may depend on its exact lease.
  if (lock.customLock && (ttl ?? holdTime) === undefined) {
    return withLease(story, factor * story.workload.ttl);
  }
  return {
    ...withLongerLimits(story, { scale: (limit) => factor * limit }),
    options: { ...timeoutsOf(lock, factor), ...story.options },
  };
};
