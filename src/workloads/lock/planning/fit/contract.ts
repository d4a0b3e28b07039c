/** Rules for locks that promise something other than one holder. */

import { isAboutVotes } from '../../../../faults/target.ts';
import { contractInWords, hasOneHolder, MUTEX } from '../../../../model/contract.ts';
import { effectsOf, type FaultSpec } from '../../../../model/fault-kinds.ts';
import { steeringOf } from '../../../../model/lock-profile.ts';
import { LONGEST_AWAITED_PERIOD } from '../../../../model/period.ts';
import { faultsOf } from '../../../../model/scenario.ts';
import type { Millis } from '../../../../model/time.ts';
import {
  losesLockInFailover,
  namesContenders,
  nodesNamedIn,
  waitsFor,
} from '../../../../run/planning/story-steps.ts';
import type { Rule } from './rule.ts';

/** Each permit takes a process. */
const MOST_PERMITS = 16;
/** A promotion and the start of a program must fit into half a period. */
const SHORTEST_FAILOVER_PERIOD: Millis = 10_000;

/** A hunt steps a clock by a few leases, which tests the lease and not the period. */
const skipsPeriods = ({ kind, by }: FaultSpec, ttl: Millis): boolean =>
  effectsOf(kind).movesContenderClock === true &&
  Math.abs(Number(by)) > LONGEST_AWAITED_PERIOD + 10 * ttl;

export const suitableForContract: Rule = ({ story, lock, contract = MUTEX, isReplay }) => {
  if (!isReplay && !lock.customLock && lock.contract && story.needs?.includes('WAIT')) {
    return { why: `needs a lock that waits for replicas, and ${lock.name} sends no WAIT` };
  }
  if (isReplay || hasOneHolder(contract)) return undefined;
  const { steps, workload } = story;
  const { permits = 1, oncePer } = contract;
  const objection = (why: string) => ({
    why: `${why}, and ${lock.name} is ${contractInWords(contract)}`,
  });
  if (permits > MOST_PERMITS) {
    return {
      ...objection('starts a process for each permit'),
      hint: `Test the same code with ${MOST_PERMITS} permits or fewer.`,
    };
  }
  if (
    oncePer &&
    oncePer.length > LONGEST_AWAITED_PERIOD &&
    steps.length + faultsOf(story).length > 0
  ) {
    return {
      ...objection('needs several periods'),
      hint: 'Test the same code with a period of seconds: --once-per 2s.',
    };
  }
  if (oncePer && oncePer.length < SHORTEST_FAILOVER_PERIOD && losesLockInFailover(story)) {
    return {
      ...objection('needs a period that outlasts a failover'),
      hint: 'Test the same code with a longer period: --once-per 15s.',
    };
  }
  if (oncePer && faultsOf(story).some((fault) => skipsPeriods(fault, workload.ttl))) {
    return objection('would move a contender into another period');
  }
  if (workload.fenced) return objection('checks the fencing tokens of one holder after another');
  if (
    steps.some(
      ({ when, losesKey, landsWithin }) =>
        when.on === 'key' || losesKey || landsWithin !== undefined,
    )
  ) {
    return objection("watches the key of the lock's only holder");
  }
  if (lock.customLock && nodesNamedIn(story).some(isAboutVotes)) {
    return objection("must know which servers have the key of the lock's only holder");
  }
  // A story whose faults need not meet a holder, such as a hunt's, also tests a semaphore that is
  // not full.
  const isAimed =
    namesContenders(story) &&
    (story.coverage.faultsMeetLiveLock !== false || story.needs !== undefined);
  // Companions follow one holder at a time.
  const canFill =
    steps.some((step) => waitsFor(step, 'enter')) &&
    steps.filter(({ detain }) => detain).length < 2;
  if (
    permits > 1 &&
    !workload.contract &&
    steeringOf(lock.customLock?.traits) === 'orders' &&
    isAimed &&
    !canFill
  ) {
    return objection('needs each of its holders to keep the others out');
  }
  return undefined;
};
