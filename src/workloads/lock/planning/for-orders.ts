/**
 * Rewrites the steps of a story for a custom lock that takes orders. Such a lock needs only one
 * change: if it has no lease, a story about a lost connection repeats its fault.
 */

import type { LockProfile } from '../../../model/lock-profile.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { injects, onlyAwaitsExit } from '../../../run/planning/story-steps.ts';

export const forOrders = (story: Story, lock: LockProfile): Story =>
  lock.hasLease ? story : withRepeatedLoss(story);

/** The suffixes of the repeated steps' names. The original step is the first of the three. */
const REPETITION_NUMBERS = [2, 3];
/**
 * How long a repeated step waits for its holder. That is enough to finish a hold, or to start a
 * program again. If the lock stays taken, the story goes on, and the judge's liveness check reports
 * it.
 */
const REPETITION_LIMIT: Millis = 15_000;

/**
 * Changes only a story that closes a holder's connection for a moment, and then only waits for that
 * holder to leave. A lock without a lease is free at once, and a holder that watches its connection
 * leaves some milliseconds later. On a busy machine the waiter may miss that gap, so the connection
 * is closed in three holds.
 */
const withRepeatedLoss = (story: Story): Story => {
  const { steps, workload } = story;
  const [lossStep, lastStep] = steps.slice(-2);
  if (!lossStep || !lastStep || !('inject' in lossStep)) return story;
  const isBriefLoss = lossStep.for !== undefined && injects(lossStep, 'closesConnections');
  if (!isBriefLoss) return story;
  const holder =
    lastStep.when.on === 'event' && onlyAwaitsExit(lastStep) ? lastStep.when.by : undefined;
  // The connection that is closed must belong to the holder that the story waits for.
  if (holder === undefined || lossStep.inject['from'] !== holder) return story;
  // The holder must enter several times, so its limit on attempts is removed.
  const { attempts: _, ...behaviour } = workload.roles?.[holder] ?? {};
  const repetitions = REPETITION_NUMBERS.map(
    (number): Step => ({
      ...lossStep,
      name: `${lossStep.name}-${number}`,
      when: { on: 'event', type: 'enter', by: holder },
      atLatest: REPETITION_LIMIT,
    }),
  );
  const newLastStep: Step = {
    name: lastStep.name,
    when: { on: 'event', type: 'exit' },
    atLatest: REPETITION_LIMIT,
    let: [],
  };
  return {
    ...story,
    workload: { ...workload, roles: { ...workload.roles, [holder]: behaviour } },
    steps: [...steps.slice(0, -1), ...repetitions, newLastStep],
    // Only the first loss has to hit a held lock for the run to count.
    coverage: { ...story.coverage, faultsMeetLiveLock: [lossStep.name] },
  };
};
