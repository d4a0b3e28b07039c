/** Rewrites the steps of a story for a custom lock whose contenders take the test's orders. */

import type { LockProfile } from '../../../model/lock-profile.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { injects, onlyAwaitsExit } from '../../../run/planning/story-steps.ts';

export const forOrders = (story: Story, lock: LockProfile): Story =>
  lock.hasLease ? story : withRepeatedLoss(story);

const FURTHER_TURNS = [2, 3];
/**
 * Enough to finish a hold, or to start a program again. A lock that stays taken is left to the
 * liveness check.
 */
const TURN_LIMIT: Millis = 15_000;

/**
 * For a story that closes a holder's connection for a moment, and then only waits for that holder
 * to leave. A lock without a lease is free at once, and a holder that watches its connection leaves
 * some milliseconds later. On a busy machine the waiter may miss that gap, so the connection is
 * closed in three holds.
 */
const withRepeatedLoss = (story: Story): Story => {
  const { steps, workload } = story;
  const [loss, last] = steps.slice(-2);
  if (
    !loss ||
    !last ||
    !('inject' in loss) ||
    loss.for === undefined ||
    !injects(loss, 'closesConnections')
  ) {
    return story;
  }
  const holder = last.when.on === 'event' && onlyAwaitsExit(last) ? last.when.by : undefined;
  if (holder === undefined || loss.inject['from'] !== holder) return story;
  const { attempts: _, ...role } = workload.roles?.[holder] ?? {};
  const turns = FURTHER_TURNS.map(
    (turn): Step => ({
      ...loss,
      name: `${loss.name}-${turn}`,
      when: { on: 'event', type: 'enter', by: holder },
      atLatest: TURN_LIMIT,
    }),
  );
  const end: Step = {
    name: last.name,
    when: { on: 'event', type: 'exit' },
    atLatest: TURN_LIMIT,
    let: [],
  };
  return {
    ...story,
    workload: { ...workload, roles: { ...workload.roles, [holder]: role } },
    steps: [...steps.slice(0, -1), ...turns, end],
    coverage: { ...story.coverage, faultsMeetLiveLock: [loss.name] },
  };
};
