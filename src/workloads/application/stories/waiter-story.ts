/**
 * The story of the scenario `late-turn` for an application. It aims at the instances that wait for
 * the lock, such as the candidates of an election.
 *
 * While a holder is kept inside, two waiters are paused until their sessions have expired, and
 * their places in the queue with them. Then the holder is killed. A correct waiter has noticed the
 * loss and queued again. A faulty one takes the end of the holder's lock for its own grant, or
 * waits for ever.
 */

import {
  type Application,
  endsWithHolder,
  SHORTEST_LEASE,
  takeoverLimitOf,
} from '../../../model/application.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { applicationOf, type CustomLock } from '../../../model/custom-lock.ts';
import { holds, mayViolate } from '../../../model/expectation.ts';
import { fixedLease } from '../../../model/lease.ts';
import type { Objection } from '../../../model/objection.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import { patienceOf } from '../../../model/takeover-waits.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import {
  after,
  keepInside,
  LET_OVERLAP_SHOW,
  onHolder,
  RIVAL_ENTERS,
  STEP_SLACK,
  storyOf,
  watchForRival,
  whyCannotHold,
} from './application-steps.ts';

/** The time for an instance to join the queue, or to notice that it has lost its place. */
const REACTION: Millis = 2_000;
/** How long the connections of the waiters are refused. */
const REFUSAL: Millis = 600;

/** On etcd, ZooKeeper and Consul, a client opens a session or a lease before it waits. */
const hasSessions = (topology: TopologyKind): boolean =>
  hasAbility(topology, 'queues') || clientsOf(topology)?.sessions === true;

/**
 * Whether a waiter has something on the servers that it can lose: a session, a place in a queue or
 * a blocked query. That cannot be ruled out on a server of an unknown kind (`other`).
 */
const waitersHaveState = ({ waitsOnServer }: Application, topology: TopologyKind): boolean =>
  waitsOnServer === true || topology === 'other' || hasSessions(topology);

const whyUnfit = (application: Application, topology: TopologyKind): Objection | undefined => {
  const { jobs, period, takeover, callsWork, renews } = application;
  if (jobs || period !== undefined) {
    return {
      why: 'needs instances that wait for the same lock, and this work is done once for each job or period',
      inShort: 'needs instances that wait for one lock',
    };
  }
  if (!waitersHaveState(application, topology)) {
    return {
      why: 'ends the session of a waiter, and its waiters keep nothing on the servers',
      inShort: 'its waiters keep nothing on the servers',
    };
  }
  const endsAfterKill = takeover.kind === 'after';
  const endsUnderWorkingHolder = callsWork && !renews;
  if (!endsAfterKill || endsUnderWorkingHolder) {
    return {
      why: 'needs a lock that lasts while its holder works, and ends when its holder dies',
      inShort: 'needs a lock that is renewed, and ends with its holder',
    };
  }
  return undefined;
};

/**
 * The fault that ends the waiters' sessions, and its length. Normally they are paused until their
 * sessions expire. A session that belongs to a connection survives a pause, so its connection is
 * closed instead.
 */
const lossOfSessions = (application: Application) =>
  endsWithHolder(application)
    ? ({ inject: { kind: 'refuse', nodes: 'all', from: 'its rivals' }, length: REFUSAL } as const)
    : ({
        inject: { kind: 'stop-contender', contender: 'its rivals' },
        length: patienceOf(application),
      } as const);

/**
 * The steps after the kill. The next holder is kept inside, so that a second waiter that enters
 * overlaps with it. A leader stays inside by itself.
 */
const takeoverSteps = (application: Application): Step[] => {
  const { isLeader, callsWork, takeoverLimit, interval } = application;
  const watchTime = interval + REACTION;
  const next: Step = {
    name: 'next',
    when: RIVAL_ENTERS,
    atLatest: takeoverLimit,
    limit: takeoverLimit + STEP_SLACK,
    let: [],
    ...(callsWork && !isLeader && { detain: keepInside(2 * watchTime) }),
  };
  return [next, watchForRival(watchTime), LET_OVERLAP_SHOW];
};

export const waiterStory = (
  application: Application,
  topology: TopologyKind,
): Story | Objection => {
  const { interval, hasSeveralKeys, longestHold } = application;
  const { inject, length } = lossOfSessions(application);
  const holdTime = interval + length + 2 * REACTION;
  const steps: Step[] = [
    { ...onHolder(application, 'inside', holdTime + STEP_SLACK), let: [] },
    { name: 'waiters', when: after(interval + REACTION), limit: interval + STEP_SLACK, inject },
    { name: 'back', when: after(length), limit: length + STEP_SLACK, heal: ['waiters'] },
    {
      name: 'kill',
      when: after(REACTION),
      inject: { kind: 'kill-contender', contender: 'the holder' },
    },
    ...takeoverSteps(application),
  ];
  // The fault may hit a holder by accident. A waiter may hold another key, or may get this one if
  // work that the test cannot prolong ends early. An overlap is tolerated then, since a paused
  // holder cannot avoid it. Entering without a place in the queue is still a bug.
  const mayEndEarly = Number.isFinite(longestHold);
  const mayHitHolder = hasSeveralKeys || mayEndEarly;
  const expect = mayHitHolder
    ? mayViolate('mutual-exclusion', 'a waiter may have got a lock when its session ends')
    : holds('a waiter whose session has ended joins the queue again');
  return (
    whyUnfit(application, topology) ??
    whyCannotHold(application, holdTime) ??
    storyOf(application, {
      steps,
      expect,
      instances: 3,
      meeting: mayEndEarly ? [] : ['kill'],
      unhealed: true,
    })
  );
};

/** The lease to ask for, if a program takes it from LOCK_TTL_MS. */
const REQUESTED_LEASE: Millis = 4_000;

/**
 * The story for a program whose lock was read from the servers, and not measured, such as one that
 * writes the events file. The test cannot keep its holder inside, so its work must be long enough.
 * Undefined for any other program, and if its waiters are not known to have sessions.
 */
export const waiterStoryOfReadLock = (customLock: CustomLock): Story | Objection | undefined => {
  const { on, traits } = customLock;
  const { jobDuration, contract, isQueue } = traits;
  if (jobDuration === undefined || applicationOf(traits) || !hasOneHolder(contract))
    return undefined;
  if (!hasSessions(on)) return undefined;
  const lease = fixedLease(traits) ?? REQUESTED_LEASE;
  // `waiterStory` needs the traits of a measured application, so they are assumed from the lease.
  const application: Application = {
    callsWork: false,
    interval: SHORTEST_LEASE,
    lease,
    takeover: { kind: 'after', delay: lease },
    takeoverLimit: takeoverLimitOf(lease) + jobDuration,
    renews: true,
    longestHold: jobDuration,
    isLeader: false,
    handsOver: true,
    period: contract?.oncePer?.length,
    ...(isQueue && { jobs: {} }),
  };
  const story = waiterStory(application, on);
  if ('why' in story) return story;
  return { ...story, steps: story.steps.map(({ detain: _, ...step }) => step) };
};
