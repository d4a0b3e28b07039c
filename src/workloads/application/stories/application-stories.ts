/**
 * The story that each built-in scenario has for a measured application. For example, `pause-holder`
 * waits for any instance to enter, and stops its process until a rival has entered, or until its
 * lease must be over.
 */

import {
  LOCK_LOSSES,
  nearestToFailoverOn,
  restartOn,
  type ServerFailure,
} from '../../../faults/server-failures/lock-losses.ts';
import {
  type Application,
  endsWithHolder,
  startsWithStory,
  USUAL_WORK,
  WORK_LIMIT,
} from '../../../model/application.ts';
import {
  allowsViolation,
  type Expectation,
  holds,
  mayViolate,
  violates,
} from '../../../model/expectation.ts';
import type { Objection } from '../../../model/objection.ts';
import type { FaultSpec, Step, Story } from '../../../model/scenario.ts';
import { longWorkOf, patienceOf } from '../../../model/takeover-waits.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import {
  type AroundFault,
  after,
  CUT,
  faultDuringHold,
  keepInside,
  LATE_QUERY,
  LATE_TIMER,
  LET_OVERLAP_SHOW,
  NOW,
  onHolder,
  RIVAL_ENTERS,
  SHORT_PERIOD,
  STEP_SLACK,
  safeHoldTimeOf,
  storyOf,
  watchForRival,
  whyCannotHold,
  withLateInstances,
  withoutFurtherGrants,
} from './application-steps.ts';
import { deployStory } from './deploy-story.ts';
import { failingWorkStory } from './failing-work-story.ts';
import { lateStartStory } from './late-start-story.ts';
import { outageStory } from './outage-story.ts';
import { renewingStory } from './renewing-story.ts';
import { waiterStory } from './waiter-story.ts';

/**
 * Builds one scenario's story.
 * @returns the reason if this application cannot be tested that way, and undefined if the story is
 *   for other servers
 */
type StoryBuilder = (
  application: Application,
  topology: TopologyKind,
  /** The scenario's story for a lock that takes orders, if it has one for these servers. */
  usualStory?: Story,
) => Story | Objection | undefined;

/**
 * A holder must stay inside for this long, or it has left before a rival can react to a fault of
 * the servers.
 */
const USEFUL_HOLD = 1_500;

/** Keeps the next holder inside, and watches whether a rival enters meanwhile. */
const watchedHold = (application: Application, holdTime: number, watchTime = holdTime): Step[] => [
  { ...onHolder(application, 'inside', holdTime), let: [] },
  watchForRival(watchTime),
  LET_OVERLAP_SHOW,
];

/**
 * No fault. A holder stays inside until a rival must have asked, and twice the usual number of
 * further holds must follow.
 */
const baseline: StoryBuilder = (application) => {
  const { period, interval, backOff = 0 } = application;
  const holdTime =
    period === undefined
      ? Math.min(safeHoldTimeOf(application), 2 * interval + backOff + 2_000)
      : USUAL_WORK;
  const steps = watchedHold(application, holdTime, Math.max(holdTime, 2_000));
  const base = storyOf(application, { steps, expect: holds('there is no fault') });
  return { ...base, recovery: { ...base.recovery, grants: 2 * base.recovery.grants } };
};

/** No fault, but the holder's work outlasts its lease. */
const longWork: StoryBuilder = (application) => {
  const time = longWorkOf(application);
  const story = storyOf(application, {
    steps: watchedHold(application, time),
    expect: holds('its lease is renewed while the work lasts'),
    workload: { hold: [time, time] },
  });
  return whyCannotHold(application, time) ?? story;
};

const KILL: FaultSpec = { kind: 'kill-contender', contender: 'the holder' };

const killOfHolder = (application: Application): Step => ({
  ...onHolder(application, 'kill', STEP_SLACK),
  inject: KILL,
});

/**
 * One instance may schedule a periodic job that another one works on. So both get the fault in
 * turn, unless that would take minutes.
 */
const hitsBothInstances = ({ period }: Application): boolean =>
  period !== undefined && period <= SHORT_PERIOD;

/**
 * A step that heals the fault once the other instance has worked twice. Its first job may have been
 * scheduled earlier, by the instance that has the fault. Later steps that name `the holder` mean
 * this other instance.
 */
const afterHandover = (fault: string): Step => ({
  name: `${fault}-over`,
  when: { ...RIVAL_ENTERS, count: 2 },
  atLatest: STEP_SLACK,
  limit: STEP_SLACK,
  heal: [fault],
});

const killHolder: StoryBuilder = (application) => {
  const { takeover, takeoverLimit } = application;
  const kill = killOfHolder(application);
  const expect = holds('the lock of a dead holder ends by itself');
  if (hitsBothInstances(application)) {
    const steps = [kill, afterHandover(kill.name), { name: 'other', when: NOW, inject: KILL }];
    return storyOf(application, { steps, expect, unhealed: true, meeting: [kill.name] });
  }
  // A queue may look for abandoned jobs only when a worker starts. The lack of a takeover is then
  // normal, so the run just waits for the job.
  if (takeover.kind === 'never' && application.jobs && !application.worksOnce) {
    return storyOf(application, { steps: [kill], expect });
  }
  if (takeover.kind !== 'never') {
    return storyOf(application, {
      steps: [kill, watchForRival(takeoverLimit + application.interval)],
      expect,
      unhealed: true,
    });
  }
  // The preflight has seen no takeover. This recovery demands one, so that the run reports its
  // absence as a finding.
  return {
    ...storyOf(application, { steps: [kill], expect }),
    recovery: { grants: 1, within: takeoverLimit, unhealed: true },
  };
};

/** A story in which the fault hinders the holder until a rival has entered, or evidently cannot. */
const hinderedHolderStory = (
  application: Application,
  name: string,
  inject: FaultSpec,
  expect: Expectation,
): Story => {
  // If the holder's lock can end at all, a rival has it within this time.
  const time = patienceOf(application);
  const hinderHolder: Step = { ...onHolder(application, name, time + STEP_SLACK), inject };
  if (!hitsBothInstances(application)) {
    return storyOf(application, {
      steps: [
        hinderHolder,
        watchForRival(time),
        { name: 'back', when: LET_OVERLAP_SHOW.when, heal: [name] },
      ],
      expect,
    });
  }
  // If two instances now act as the scheduler, that shows only after they have caught up on the
  // missed periods.
  const steps: Step[] = [
    hinderHolder,
    afterHandover(name),
    { name: 'other', when: after(time), limit: time + STEP_SLACK, inject },
    afterHandover('other'),
    { name: 'repeated', when: after(time), limit: time + STEP_SLACK, let: [] },
  ];
  return storyOf(application, { steps, expect, meeting: [name] });
};

const pauseHolder: StoryBuilder = (application) =>
  hinderedHolderStory(
    application,
    'stop',
    { kind: 'stop-contender', contender: 'the holder' },
    violates(
      'mutual-exclusion:overrun',
      'a stopped holder cannot know that its lease has ended',
      'once-per',
    ),
  );

/**
 * Unlike a stopped holder, this one can notice that its renewals fail, so the overlap is
 * `avoidable`.
 */
const cutOffHolder: StoryBuilder = (application) =>
  whyCannotHold(application, patienceOf(application)) ??
  hinderedHolderStory(application, 'cut', CUT, {
    ...violates(
      'mutual-exclusion:overrun',
      'a holder that cannot renew its lease must leave by itself',
    ),
    avoidable: true,
  });

const ENDS_WITH_CONNECTION = violates(
  'mutual-exclusion',
  'a lock that belongs to a connection ends with it',
);

const BRIEF_LOSS = {
  inject: { kind: 'refuse', nodes: 'all', from: 'the holder' },
  for: 600,
} as const;
const TIME_TO_RECONNECT = 3_000;

/**
 * A consumer that reconnects sets itself up again while its old connections are torn down. A
 * mistake there shows only now and then, so the workers of a busy queue go through it several
 * times. Each loss hits a worker that has just begun a job, and so is known to work. A loss that
 * hit a hung worker could revive it, and hide the bug.
 */
const earlierLosses = (application: Application): Step[] => {
  const { jobs, callsWork, interval } = application;
  if (!jobs || !callsWork || startsWithStory(application) || interval > TIME_TO_RECONNECT)
    return [];
  return [1, 2, 3, 4, 5].flatMap((number): Step[] => [
    { ...onHolder(application, `lost-${number}`, USEFUL_HOLD), ...BRIEF_LOSS },
    { name: `back-${number}`, when: after(TIME_TO_RECONNECT), let: [] },
  ]);
};

const lostConnection: StoryBuilder = (application) =>
  whyCannotHold(application, USEFUL_HOLD) ??
  faultDuringHold(
    application,
    { name: 'lost', ...BRIEF_LOSS },
    {
      before: earlierLosses(application),
      expect: endsWithHolder(application)
        ? ENDS_WITH_CONNECTION
        : holds('the lock survives the loss of a connection'),
    },
  );

const latency: StoryBuilder = (application) => {
  if (application.period !== undefined) {
    return withLateInstances(
      application,
      { late: [LATE_QUERY] },
      { expect: holds('the lock of a period outlasts its job') },
    );
  }
  const slow = {
    name: 'slow',
    inject: { kind: 'latency', nodes: 'all', latency: 100, jitter: 40, direction: 'both' },
  } as const;
  // The delays before and after a hold use up a part of a lease that is not renewed.
  const safeHoldTime = safeHoldTimeOf(application);
  const holdTime = application.renews
    ? safeHoldTime
    : Math.min(
        safeHoldTime,
        Math.max(
          Math.round(safeHoldTime / 2),
          (application.backOff ?? application.interval) + 1_000,
        ),
      );
  const steps = [{ ...slow, when: NOW }, ...watchedHold(application, holdTime)];
  const expect = holds('the lease is longer than the delays');
  // Work that is done only once has a single hold, which the steps above could miss while they slow
  // the links down. So its holder is detained first, and the links are slowed during that hold.
  if (application.worksOnce) return faultDuringHold(application, slow, { expect });
  return storyOf(application, { steps, expect, unhealed: true });
};

/**
 * The holder finishes in time while it is cut off, so its release arrives only when a rival has the
 * lock. A third instance shows whether that frees the rival's lock.
 */
const delayedRelease: StoryBuilder = (application) => {
  const { lease, isLeader, worksOnce, period } = application;
  if (isLeader) {
    return {
      why: 'delays a release, and a leader does not release its lock',
      inShort: 'a leader sends no release to delay',
    };
  }
  if (worksOnce || period !== undefined) {
    return {
      why: 'needs work that is done again after a release',
      inShort: 'needs work that recurs at once',
    };
  }
  if (lease === undefined) {
    return {
      why: 'needs a lock that ends while its holder is cut off, and no lease was measured',
      inShort: 'the test saw no timeout after which another instance takes over',
    };
  }
  const holdTime = safeHoldTimeOf(application);
  const steps: Step[] = [
    {
      ...onHolder(application, 'cut', holdTime),
      detain: { gate: 'exit', until: 'done', atMost: holdTime },
      inject: CUT,
    },
    {
      name: 'back',
      when: RIVAL_ENTERS,
      limit: 2 * patienceOf(application),
      detain: keepInside(holdTime),
      heal: ['cut'],
    },
    watchForRival(holdTime),
    LET_OVERLAP_SHOW,
  ];
  return (
    whyCannotHold(application, USEFUL_HOLD) ??
    storyOf(application, {
      steps,
      expect: holds("a release frees only its sender's lock"),
      instances: 3,
    })
  );
};

const expectationAfter = (
  { loss }: ServerFailure,
  application: Application,
  expectFailure: typeof mayViolate = violates,
): Expectation => {
  if (loss.of === 'nothing') return holds(loss.whyKept);
  if (loss.of === 'sessions' && !endsWithHolder(application)) return holds(loss.whyKept);
  return expectFailure('mutual-exclusion', loss.whyLost);
};

const sequelOf = ({ ending }: ServerFailure): Step[] =>
  ending.map((step) => ({ ...step, limit: STEP_SLACK }));

/**
 * Delays the holder's renewal if the servers are expected to lose the lock, so that it cannot win
 * the lock back by luck. That is not done on servers of an unknown kind, which may keep their
 * locks, and whose restart may take most of a lease.
 */
const headStartFor = (
  expect: Expectation,
  topology: TopologyKind,
): Pick<AroundFault, 'headStart'> =>
  allowsViolation(expect) && topology !== 'other' ? { headStart: 'within-lease' } : {};

/**
 * A story with a fault of the servers during a hold. For periodic work, the fault comes between the
 * job and the instances that ask late in its period.
 */
const faultOnServers = (
  application: Application,
  fault: { name: string; inject: FaultSpec },
  around: AroundFault,
): Story | Objection => {
  if (application.period === undefined) {
    return whyCannotHold(application, USEFUL_HOLD) ?? faultDuringHold(application, fault, around);
  }
  // Stopping an instance (LATE_TIMER) may repeat a job by itself. If the servers keep their locks,
  // they would wrongly get the blame for that, so only a query is made late.
  if (!allowsViolation(around.expect)) {
    return withLateInstances(application, { late: [LATE_QUERY], fault }, around);
  }
  const mayRepeat = mayViolate(
    ['once-per', 'mutual-exclusion'],
    'the servers have lost the lock of the period',
  );
  return withLateInstances(
    application,
    { late: [LATE_QUERY, LATE_TIMER], fault },
    { ...around, expect: mayRepeat },
  );
};

const crashRestart: StoryBuilder = (application, topology) => {
  const failure = restartOn(topology, application.waitsForDisk);
  const expect = expectationAfter(failure, application);
  // On a busy machine a restart takes most of a lease, so a head start within the lease would be
  // too short.
  const losesLock = failure.loss.of === 'everything' && !application.isLeader;
  const headStart = losesLock
    ? ({ headStart: 'to-the-end' } as const)
    : headStartFor(expect, topology);
  return faultOnServers(application, failure.fault, {
    sequel: sequelOf(failure),
    expect,
    ...headStart,
  });
};

const NO_LOCK_TO_LOSE =
  'the test saw no lock that a failover could lose, and the new primary did not hand the job out again';

const failover: StoryBuilder = (application, topology) => {
  const failure = nearestToFailoverOn(topology);
  if ('whyNot' in failure) return undefined;
  const { preparation, fault } = failure;
  const { worksOnce, lease, period } = application;
  // If the lock never expires, replication is cut only after a hold has ended. The replicas would
  // otherwise keep that hold's lock for good.
  const isEndless = application.takeover.kind === 'never' && !application.isLeader;
  const when = isEndless ? ({ on: 'event', type: 'exit' } as const) : NOW;
  const before = preparation && !worksOnce ? [{ ...preparation, when, limit: STEP_SLACK }] : [];
  const expect = expectationAfter(failure, application);
  const around = { before, sequel: sequelOf(failure), expect, unhealed: true } as const;
  const canStageTakeover = before.length > 0 && lease !== undefined && period === undefined;
  // Such a job runs twice only if the replica still has it waiting. The test cannot arrange that,
  // so another run would show no more.
  const withoutRival =
    application.isQueueWithoutLock && before.length > 0 ? NO_LOCK_TO_LOSE : undefined;
  if (!canStageTakeover) return faultOnServers(application, fault, { ...around, withoutRival });
  // If replication were cut at just any moment, the replicas might keep an earlier holder's lock,
  // or lack the job too. So a holder is killed first. The replicas then have its job, with a lock
  // that has ended, and miss only the takeover. The new holder has a whole lease, so its renewal
  // can wait through the promotion.
  const afterTakeover = {
    ...around,
    before: [killOfHolder(application), ...before],
    hasTakenOver: true,
    instances: 3,
  };
  return (
    whyCannotHold(application, USEFUL_HOLD) ??
    faultDuringHold(application, fault, { ...afterTakeover, ...headStartFor(expect, topology) })
  );
};

/**
 * Kills each of the user's servers in turn, since nothing shows which is the primary. Each stays
 * down until the work has gone on without it, or could have.
 */
const eachInTurn: StoryBuilder = (application, topology) => {
  // `other` stands for the user's own servers. Each server needs a new hold, so the work must keep
  // coming.
  if (topology !== 'other' || application.worksOnce || application.period !== undefined) {
    return undefined;
  }
  const holdTime = safeHoldTimeOf(application);
  const steps: Step[] = [
    {
      name: 'works',
      when: { on: 'event', type: 'exit', count: 2 },
      limit: application.takeoverLimit,
      let: [],
    },
    { ...onHolder(application, 'crash', holdTime), inject: { kind: 'kill', nodes: 'this server' } },
    watchForRival(holdTime),
    {
      name: 'back',
      when: { on: 'previous', plus: application.interval + 2_000 },
      heal: ['crash'],
      limit: STEP_SLACK,
    },
  ];
  const expect = mayViolate('mutual-exclusion', 'the other servers may lack the lock');
  return (
    whyCannotHold(application, USEFUL_HOLD) ?? {
      ...storyOf(application, { steps, expect }),
      inTurn: true,
    }
  );
};

/** Moves the servers' clocks ahead, far beyond the end of the holder's lease. */
const clockJump: StoryBuilder = (application, topology) => {
  // The lock of a period is not measured, and may last far longer than the period: Laravel keeps
  // that of a minute for an hour.
  const lockOfPeriod = 50 * Math.min(application.period ?? 0, WORK_LIMIT);
  const lease = Math.max(application.lease ?? 0, lockOfPeriod);
  const failure = LOCK_LOSSES['clock-jump'].on(topology, lease);
  if ('whyNot' in failure) return undefined;
  // A holder that renews may do so before any rival asks, so a violation is possible but not
  // certain.
  const expect = expectationAfter(failure, application, application.renews ? mayViolate : violates);
  return faultOnServers(application, failure.fault, {
    expect,
    unhealed: true,
    ...headStartFor(expect, topology),
  });
};

const eviction: StoryBuilder = (application, topology) => {
  if (!hasAbility(topology, 'redis')) return undefined;
  const nodesIfNoPrimary = topology === 'independent' ? 'majority' : 'all';
  const nodes = hasAbility(topology, 'succession') ? 'primary' : nodesIfNoPrimary;
  const expect = mayViolate('mutual-exclusion', 'Redis evicts the key while its lease is running');
  const story = faultOnServers(
    application,
    { name: 'full', inject: { kind: 'evict', nodes } },
    { expect, ...headStartFor(expect, topology) },
  );
  return 'why' in story ? story : { ...story, needs: ['eviction'] };
};

/**
 * Moves the clocks of the holder's rivals ahead. They are not set back during the story, since a
 * scheduler stands still after its clock has gone back.
 */
const clockSkew: StoryBuilder = (application) => {
  if (application.period !== undefined) {
    return {
      why: 'would move an instance into another period',
      inShort: 'a jump would change the period',
    };
  }
  const holdTime = safeHoldTimeOf(application);
  // A rival that backs off must still ask during the rest of the hold.
  const timeBeforeJump = Math.round(Math.max(0, holdTime - (application.backOff ?? 0)) / 3);
  const inject = {
    kind: 'step-contender-clock',
    contender: 'its rivals',
    by: Math.max(60_000, 2 * (application.lease ?? 0)),
  } as const;
  const steps: Step[] = [
    { ...onHolder(application, 'inside', holdTime), let: [] },
    { name: 'ahead', when: { on: 'previous', plus: timeBeforeJump }, inject },
    watchForRival(holdTime - timeBeforeJump),
    LET_OVERLAP_SHOW,
  ];
  const base = storyOf(application, {
    steps,
    expect: holds("the servers end a lease, and no instance's clock does"),
    unhealed: true,
  });
  return whyCannotHold(application, USEFUL_HOLD) ?? withoutFurtherGrants(base);
};

/** The stories by the name of their scenario. */
export const APPLICATION_STORIES: Readonly<Record<string, StoryBuilder>> = {
  baseline,
  'long-work': longWork,
  'kill-holder': killHolder,
  'pause-holder': pauseHolder,
  'cut-off-holder': cutOffHolder,
  'lost-connection': lostConnection,
  latency,
  'delayed-release': delayedRelease,
  'crash-restart': crashRestart,
  'idle-restart': outageStory,
  failover,
  'failover-renewing': renewingStory,
  'start-while-down': lateStartStory,
  'start-while-others-down': lateStartStory,
  eviction,
  'each-in-turn': eachInTurn,
  'clock-jump': clockJump,
  'clock-skew': clockSkew,
  deploy: (application) =>
    whyCannotHold(application, USEFUL_HOLD) ?? deployStory(application, 'within-grace'),
  'deploy-timeout': (application) =>
    whyCannotHold(application, USEFUL_HOLD) ?? deployStory(application, 'past-grace'),
  'work-fails': failingWorkStory,
  'late-turn': waiterStory,
};
