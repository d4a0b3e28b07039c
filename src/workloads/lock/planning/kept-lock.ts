/**
 * Replaces a scenario's story if the preflight has found that the user's lock stays taken after its
 * release. Such a lock would fail every scenario for that one reason. So it gets a single short
 * story that proves the bug: one contender acquires and releases the lock, and a second one then
 * asks for it.
 */

import { UsageError } from '../../../model/errors.ts';
import { holds } from '../../../model/expectation.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { NO_FURTHER_GRANTS, type Story } from '../../../model/scenario.ts';
import { RIVAL, VICTIM } from '../../../model/trial.ts';
import type { Overrides } from '../../../run/planning/overrides.ts';

/** Why the other parts of a test are left out. */
export const NEEDS_FREE_LOCK = 'that needs a lock that is free after its release';

/** The step that checks whether a second contender gets the lock after a release. */
export const RELEASE_TRIAL = {
  name: 'release',
  trial: { phase: 'releasing', probe: 'release' },
} as const;

/**
 * Returns the story unchanged if the lock is free after its release.
 * @param chosen whether the user has named this scenario, or has asked for all
 * @throws UsageError for a scenario that would only repeat the finding
 */
export const forKeptLock = (
  story: Story,
  scenario: string,
  { customLock }: LockDefinition,
  chosen: Overrides['chosen'],
): Story => {
  if (!customLock?.traits.keepsLock) return story;
  // If all scenarios run, `baseline` alone reports the bug, and the others are skipped.
  if (chosen === 'with-all' && scenario !== 'baseline') {
    throw new UsageError(`${scenario} needs a lock that is free after its release`, {
      hint: 'The scenario `baseline` shows the bug without a fault.',
    });
  }
  return {
    workload: {
      contenders: 2,
      ttl: story.workload.ttl,
      hold: [0, 0],
      think: [0, 0],
      retry: [40, 60],
      // Both contenders stand still until the step directs them.
      waiting: [VICTIM, RIVAL],
    },
    steps: [{ ...RELEASE_TRIAL, when: { on: 'previous' } }],
    // The lock is known to stay taken, so no grant is awaited after the step.
    recovery: { grants: NO_FURTHER_GRANTS, within: 1_000 },
    coverage: { faultsMeetLiveLock: false },
    expect: holds('there is no fault'),
  };
};
