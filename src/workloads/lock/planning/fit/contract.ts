/**
 * Decides whether a story suits a lock's contract. Stories are written for one holder at a time,
 * and some make no sense otherwise.
 */

import { isAboutVotes } from '../../../../faults/target.ts';
import { contractInWords, hasOneHolder, MUTEX } from '../../../../model/contract.ts';
import { effectsOf, type FaultSpec } from '../../../../model/fault-kinds.ts';
import { steeringOf } from '../../../../model/lock-profile.ts';
import type { Objection } from '../../../../model/objection.ts';
import { LONGEST_AWAITED_PERIOD } from '../../../../model/period.ts';
import { faultsOf, type Story } from '../../../../model/scenario.ts';
import type { Contract } from '../../../../model/stored/contract.ts';
import type { Millis } from '../../../../model/time.ts';
import {
  losesLockInFailover,
  namesContenders,
  nodesNamedIn,
  waitsFor,
} from '../../../../run/planning/story-steps.ts';
import type { Candidate, Rule } from './rule.ts';

/** The test starts a process for each permit, so it limits their number. */
const MOST_PERMITS = 16;
/** The promotion of a replica and the start of a program must fit into half a period. */
const SHORTEST_FAILOVER_PERIOD: Millis = 10_000;

/**
 * Whether the fault moves a contender's clock into another period. A jump of a few leases, as in
 * the random faults of a hunt, tests the lease and does not count.
 */
const skipsPeriods = ({ kind, by }: FaultSpec, ttl: Millis): boolean =>
  effectsOf(kind).movesContenderClock === true &&
  Math.abs(Number(by)) > LONGEST_AWAITED_PERIOD + 10 * ttl;

export const suitableForContract: Rule = (candidate) => {
  const { story, lock, contract = MUTEX, isReplay } = candidate;
  // A replayed story has run with this lock before.
  if (isReplay) return undefined;
  // No built-in lock with a contract sends Redis's WAIT. For a custom lock, needs.ts checks whether
  // it does.
  if (!lock.customLock && lock.contract && story.needs?.includes('WAIT')) {
    return { why: `needs a lock that waits for replicas, and ${lock.name} sends no WAIT` };
  }
  if (hasOneHolder(contract)) return undefined;
  const objection =
    tooManyPermits(contract) ??
    unsuitablePeriod(story, contract) ??
    needsOneHolder(candidate, contract);
  return (
    objection && {
      ...objection,
      why: `${objection.why}, and ${lock.name} is ${contractInWords(contract)}`,
    }
  );
};

const tooManyPermits = ({ permits = 1 }: Contract): Objection | undefined =>
  permits > MOST_PERMITS
    ? {
        why: 'starts a process for each permit',
        hint: `Test the same code with ${MOST_PERMITS} permits or fewer.`,
      }
    : undefined;

const unsuitablePeriod = (story: Story, { oncePer }: Contract): Objection | undefined => {
  if (!oncePer) return undefined;
  // A run does not wait for the end of a very long period. It then has only one hold, which leaves
  // no room for steps or faults.
  const hasStepsOrFaults = story.steps.length + faultsOf(story).length > 0;
  if (oncePer.length > LONGEST_AWAITED_PERIOD && hasStepsOrFaults) {
    return {
      why: 'needs several periods',
      hint: 'Test the same code with a period of seconds: --once-per 2s.',
    };
  }
  if (oncePer.length < SHORTEST_FAILOVER_PERIOD && losesLockInFailover(story)) {
    return {
      why: 'needs a period that outlasts a failover',
      hint: 'Test the same code with a longer period: --once-per 15s.',
    };
  }
  if (faultsOf(story).some((fault) => skipsPeriods(fault, story.workload.ttl))) {
    return { why: 'would move a contender into another period' };
  }
  return undefined;
};

const needsOneHolder = (
  { story, lock }: Candidate,
  { permits = 1 }: Contract,
): Objection | undefined => {
  const { steps, workload } = story;
  if (workload.fenced) return { why: 'checks the fencing tokens of one holder after another' };
  // A step may wait for the key, demand that a restart loses it, or time its fault from the key's
  // write.
  const watchesKey = steps.some(
    ({ when, losesKey, landsWithin }) => when.on === 'key' || losesKey || landsWithin !== undefined,
  );
  if (watchesKey) return { why: "watches the key of the lock's only holder" };
  if (lock.customLock && nodesNamedIn(story).some(isAboutVotes)) {
    return { why: "must know which servers have the key of the lock's only holder" };
  }
  // To make a semaphore act like a mutex, the test fills it: further contenders, the companions,
  // take all permits but one. A story with a contract of its own was written for a semaphore, and
  // needs no filling.
  const isDirectedSemaphore =
    permits > 1 && !workload.contract && steeringOf(lock.customLock?.traits) === 'orders';
  if (isDirectedSemaphore && needsFullSemaphore(story) && !canFillSemaphore(story)) {
    return { why: 'needs each of its holders to keep the others out' };
  }
  return undefined;
};

/**
 * Whether the story relies on a certain holder keeping the others out, which takes a full
 * semaphore. It does if it names its contenders, and either its faults must hit a held lock or it
 * `needs` a feature such as a queue. Random faults, as in a hunt, need neither.
 */
const needsFullSemaphore = (story: Story): boolean =>
  namesContenders(story) &&
  (story.coverage.faultsMeetLiveLock !== false || story.needs !== undefined);

/**
 * The companions can fill the semaphore around only one holder, so at most one step may detain a
 * holder. One that stays to the end does not count, since its companions stay with it.
 */
const canFillSemaphore = ({ steps }: Story): boolean =>
  steps.some((step) => waitsFor(step, 'enter')) &&
  steps.filter(({ detain }) => detain && detain.until !== 'end').length < 2;
