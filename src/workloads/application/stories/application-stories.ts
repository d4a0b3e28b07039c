/**
 * The stories for an application. Its copies work as they please, so each story waits for any
 * holder, keeps it inside, and injects a fault. Then it watches whether another copy enters. All
 * times follow from what the preflight has measured.
 */

import {
  type Application,
  endsWithHolder,
  longWorkOf,
  patienceOf,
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
import { needsWorkAddress, type Objection } from '../../../model/objection.ts';
import { duration } from '../../../model/phrases.ts';
import type { FaultSpec, Step, Story } from '../../../model/scenario.ts';
import { millis, nanos } from '../../../model/time.ts';
import { BUSY_DELAY, leastRemaining, timeToStepDown } from '../../../model/tolerances.ts';
import { can, type TopologyKind } from '../../../model/topology.ts';
import {
  type Around,
  after,
  CUT,
  keep,
  LATE_REQUEST,
  LATE_TIMER,
  linger,
  NOW,
  onHolder,
  RIVAL_ENTERS,
  SHORT_PERIOD,
  SLACK,
  safeStayOf,
  story,
  undisturbed,
  watch,
  withLateCopies,
} from './application-steps.ts';
import { deployStory } from './deploy-story.ts';
import { failingWorkStory } from './failing-work-story.ts';
import { outageStory } from './outage-story.ts';

/**
 * @returns the reason if the application cannot be asked this, and undefined if the story is for
 *   other servers
 */
type ForApplication = (
  application: Application,
  topology: TopologyKind,
) => Story | Objection | undefined;

/**
 * A holder that a log shows must work for this long, or it leaves before a rival can answer a fault
 * of the servers.
 */
const USEFUL_HOLD = 1_500;

/** Why its holder cannot be kept for this long; undefined if it can. */
const cannotStay = (
  { longestHold, hangsUpAfter = Number.POSITIVE_INFINITY }: Application,
  time: number,
): Objection | undefined => {
  if (hangsUpAfter < time) {
    return {
      why: `needs work of ${duration(time)}, and the client gives up its call to the work address after ${duration(hangsUpAfter)}. Raise that timeout`,
      inShort: `needs a timeout above ${duration(time)} for the call to $WORK_URL`,
    };
  }
  return longestHold < time
    ? needsWorkAddress(
        `needs work of ${duration(time)}, and its holds take ${duration(longestHold)}`,
      )
    : undefined;
};

const baseline: ForApplication = (application) => {
  const { period, interval, backOff = 0 } = application;
  const stay =
    period === undefined
      ? Math.min(safeStayOf(application), 2 * interval + backOff + 2_000)
      : USUAL_WORK;
  const steps = [
    { ...onHolder(application, 'inside', stay), let: [] },
    watch(Math.max(stay, 2_000)),
    linger,
  ];
  const base = story(application, { steps, expect: holds('there is no fault') });
  return { ...base, recovery: { ...base.recovery, grants: 2 * base.recovery.grants } };
};

const longWork: ForApplication = (application) => {
  const time = longWorkOf(application);
  const steps = [{ ...onHolder(application, 'inside', time), let: [] }, watch(time), linger];
  const base = story(application, {
    steps,
    expect: holds('its lease is renewed while the work lasts'),
  });
  return (
    cannotStay(application, time) ?? { ...base, workload: { ...base.workload, hold: [time, time] } }
  );
};

const KILL: FaultSpec = { kind: 'kill-contender', contender: 'the holder' };

const killOfHolder = (application: Application): Step => ({
  ...onHolder(application, 'kill', SLACK),
  inject: KILL,
});

/**
 * One copy may schedule a periodic job that another one works on. So both get the fault in turn,
 * unless that would take minutes.
 */
const hitsBothCopies = ({ period }: Application): boolean =>
  period !== undefined && period <= SHORT_PERIOD;

/**
 * Heals the fault once the other copy works without its victim. Its first job may have been
 * scheduled earlier. It is `the holder` afterwards.
 */
const afterHandover = (fault: string): Step => ({
  name: `${fault}-over`,
  when: { ...RIVAL_ENTERS, count: 2 },
  atLatest: SLACK,
  limit: SLACK,
  heal: [fault],
});

const killHolder: ForApplication = (application) => {
  const { takeover, takeoverLimit } = application;
  const kill = killOfHolder(application);
  const expect = holds('the lock of a dead holder ends by itself');
  if (hitsBothCopies(application)) {
    const steps = [kill, afterHandover(kill.name), { name: 'other', when: NOW, inject: KILL }];
    return story(application, { steps, expect, unhealed: true, meeting: [kill.name] });
  }
  // Some queues look for abandoned jobs only when a worker starts. The run then waits for the job.
  if (takeover === null && application.jobs && !application.worksOnce) {
    return story(application, { steps: [kill], expect });
  }
  if (takeover !== null) {
    return story(application, {
      steps: [kill, watch(takeoverLimit + application.interval)],
      expect,
      unhealed: true,
    });
  }
  // The preflight has seen no takeover. Here that becomes a finding.
  return {
    ...story(application, { steps: [kill], expect }),
    recovery: { grants: 1, within: takeoverLimit, unhealed: true },
  };
};

/**
 * A leader that has lost its lock gets the time to renew it in vain, and to step down. Only its log
 * can show that sooner.
 */
const stepDown = ({ isLeader, callsWork, lease, isLeaseSeen }: Application): Step[] => {
  if (!isLeader || !isLeaseSeen || lease === undefined) return [];
  const time = Math.round(
    leastRemaining(lease) + millis(timeToStepDown(nanos(lease)) + BUSY_DELAY),
  );
  const end = callsWork
    ? { when: after(time) }
    : ({ when: { on: 'event', type: 'exit' }, atLatest: time } as const);
  return [{ name: 'step-down', ...end, limit: time + SLACK, let: [] }];
};

/** The holder is held up until a rival has entered, or cannot enter any more. */
const heldUp = (
  application: Application,
  name: string,
  inject: FaultSpec,
  expect: Expectation,
): Story => {
  const time = patienceOf(application);
  const first: Step = { ...onHolder(application, name, time + SLACK), inject };
  if (!hitsBothCopies(application)) {
    return story(application, {
      steps: [
        first,
        watch(time),
        { name: 'back', when: linger.when, heal: [name] },
        ...stepDown(application),
      ],
      expect,
    });
  }
  // A second scheduler shows only once it has made up for the periods without work.
  const steps: Step[] = [
    first,
    afterHandover(name),
    { name: 'other', when: after(time), limit: time + SLACK, inject },
    afterHandover('other'),
    { name: 'repeated', when: after(time), limit: time + SLACK, let: [] },
  ];
  return story(application, { steps, expect, meeting: [name] });
};

const pauseHolder: ForApplication = (application) =>
  heldUp(
    application,
    'stop',
    { kind: 'stop-contender', contender: 'the holder' },
    violates(
      'mutual-exclusion:overrun',
      'a stopped holder cannot know that its lease has ended',
      'once-per',
    ),
  );

const cutOffHolder: ForApplication = (application) =>
  cannotStay(application, patienceOf(application)) ??
  heldUp(application, 'cut', CUT, {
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

const lostConnection: ForApplication = (application) =>
  cannotStay(application, USEFUL_HOLD) ??
  undisturbed(
    application,
    { name: 'lost', inject: { kind: 'refuse', nodes: 'all', from: 'the holder' }, for: 600 },
    {
      expect: endsWithHolder(application)
        ? ENDS_WITH_CONNECTION
        : holds('the lock survives the loss of a connection'),
    },
  );

const latency: ForApplication = (application) => {
  if (application.period !== undefined) {
    return withLateCopies(
      application,
      { late: [LATE_REQUEST] },
      { expect: holds('the lock of a period outlasts its job') },
    );
  }
  const slow = {
    name: 'slow',
    inject: { kind: 'latency', nodes: 'all', latency: 100, jitter: 40, direction: 'both' },
  } as const;
  // The delays before and after a hold use up a part of a lease that is not renewed.
  const safeStay = safeStayOf(application);
  const stay = application.renews
    ? safeStay
    : Math.min(
        safeStay,
        Math.max(Math.round(safeStay / 2), (application.backOff ?? application.interval) + 1_000),
      );
  const steps = [
    { ...slow, when: NOW },
    { ...onHolder(application, 'inside', stay), let: [] },
    watch(stay),
    linger,
  ];
  // Work that is done only once must not begin before the links are slow.
  if (application.worksOnce) {
    return undisturbed(application, slow, { expect: holds('the lease is longer than the delays') });
  }
  return story(application, {
    steps,
    expect: holds('the lease is longer than the delays'),
    unhealed: true,
  });
};

/**
 * The holder leaves in time behind a cut link, so its release arrives when a rival has the lock. A
 * third copy shows whether that frees it.
 */
const delayedRelease: ForApplication = (application) => {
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
      inShort: 'needs a lock with a lease',
    };
  }
  const stay = safeStayOf(application);
  const steps: Step[] = [
    {
      ...onHolder(application, 'cut', stay),
      detain: { gate: 'exit', until: 'done', atMost: stay },
      inject: CUT,
    },
    {
      name: 'back',
      when: RIVAL_ENTERS,
      limit: 2 * patienceOf(application),
      detain: keep(stay),
      heal: ['cut'],
    },
    watch(stay),
    linger,
  ];
  return (
    cannotStay(application, USEFUL_HOLD) ??
    story(application, {
      steps,
      expect: holds("a release frees only its sender's lock"),
      copies: 3,
    })
  );
};

/**
 * Servers that agree by consensus keep their locks. All others may lose them, and on a server of an
 * unknown kind nothing says otherwise.
 */
const afterLossOfServer = (
  topology: TopologyKind,
  why: string,
  fails: typeof mayViolate = violates,
): Expectation =>
  /^(?:etcd|zookeeper|consul|kubernetes)/.test(topology)
    ? holds('the servers keep their locks on disk')
    : fails('mutual-exclusion', why);

/** A server of an unknown kind may keep its locks, and its restart may take most of a lease. */
const headStartFor = (expect: Expectation, topology: TopologyKind): Pick<Around, 'headStart'> =>
  allowsViolation(expect) && topology !== 'other' ? { headStart: 'within-lease' } : {};

/**
 * A fault of the servers meets a holder. If work is due once in a period, it comes between the job
 * and the copies that ask late.
 */
const onServers = (
  application: Application,
  fault: { name: string; inject: FaultSpec },
  around: Around,
): Story | Objection => {
  if (application.period === undefined) {
    return cannotStay(application, USEFUL_HOLD) ?? undisturbed(application, fault, around);
  }
  // A pause may repeat a job by itself. Where the servers keep their locks, they would get the
  // blame for that.
  if (!allowsViolation(around.expect)) {
    return withLateCopies(application, { late: [LATE_REQUEST], fault }, around);
  }
  const mayRepeat = mayViolate(
    ['once-per', 'mutual-exclusion'],
    'the servers have lost the lock of the period',
  );
  return withLateCopies(
    application,
    { late: [LATE_REQUEST, LATE_TIMER], fault },
    { ...around, expect: mayRepeat },
  );
};

const crashRestart: ForApplication = (application, topology) => {
  const nodes = can(topology, 'succession') ? 'primary' : 'all';
  const keepsRows = topology.startsWith('postgresql') && !endsWithHolder(application);
  const expect = keepsRows
    ? holds('PostgreSQL keeps its rows')
    : afterLossOfServer(topology, 'the server restarted without the lock');
  const sequel: Step[] = [{ name: 'back', when: NOW, heal: ['crash'], limit: SLACK }];
  // Redis comes back empty unless a replica takes over. On a busy machine, that takes most of a
  // lease.
  const losesLock = can(topology, 'redis') && nodes === 'all' && !application.isLeader;
  const headStart = losesLock
    ? ({ headStart: 'to-the-end' } as const)
    : headStartFor(expect, topology);
  return onServers(
    application,
    { name: 'crash', inject: { kind: 'kill', nodes } },
    { sequel, expect, ...headStart },
  );
};

const failover: ForApplication = (application, topology) => {
  if (!can(topology, 'succession') && topology !== 'independent') return undefined;
  const replicates = can(topology, 'replication');
  // A lock that never ends would stay on the replicas for good, if they were cut off during a hold.
  const isEndless = application.takeover === null && !application.isLeader;
  const cut: Step = {
    name: 'cut',
    when: isEndless ? { on: 'event', type: 'exit' } : NOW,
    limit: SLACK,
    inject: { kind: 'cut-replication' },
  };
  // An operator promotes at once: the servers might take longer than a short lease.
  const takeover: Step = {
    name: 'takeover',
    when: NOW,
    inject: { kind: 'planned-failover' },
    limit: SLACK,
  };
  const promotion: Step = { name: 'promotion', when: NOW, await: 'promotion', limit: SLACK };
  const isRedlock = topology === 'independent';
  const sequel = isRedlock ? [] : replicates ? [takeover, promotion] : [promotion];
  const expect = isRedlock
    ? holds('a majority still has the key')
    : afterLossOfServer(topology, 'the promoted replica lacks the lock');
  const crash = {
    name: 'crash',
    inject: { kind: 'kill', nodes: isRedlock ? 'minority' : 'primary' },
  } as const;
  const { worksOnce, lease, period } = application;
  const around = {
    before: replicates && !worksOnce ? [cut] : [],
    sequel,
    expect,
    unhealed: true,
  } as const;
  if (around.before.length === 0 || lease === undefined || period !== undefined) {
    return onServers(application, crash, around);
  }
  // At just any moment, the replicas might keep an earlier holder's lock, or lack the job too. Here
  // they have the job of a dead holder, with a lock that has ended, and miss only the takeover. The
  // new holder has a whole lease, so its renewal can wait through the promotion.
  const afterTakeover = {
    ...around,
    before: [killOfHolder(application), cut],
    holder: { when: RIVAL_ENTERS },
    copies: 3,
  };
  return (
    cannotStay(application, USEFUL_HOLD) ??
    undisturbed(application, crash, { ...afterTakeover, ...headStartFor(expect, topology) })
  );
};

/**
 * Nothing shows which of the user's servers is the primary. Each stays down until the work has gone
 * on without it, or could have.
 */
const eachInTurn: ForApplication = (application, topology) => {
  if (topology !== 'other' || application.worksOnce || application.period !== undefined) {
    return undefined;
  }
  const stay = safeStayOf(application);
  const steps: Step[] = [
    {
      name: 'works',
      when: { on: 'event', type: 'exit', count: 2 },
      limit: application.takeoverLimit,
      let: [],
    },
    { ...onHolder(application, 'crash', stay), inject: { kind: 'kill', nodes: 'this server' } },
    watch(stay),
    {
      name: 'back',
      when: { on: 'previous', plus: application.interval + 2_000 },
      heal: ['crash'],
      limit: SLACK,
    },
  ];
  const expect = afterLossOfServer(topology, 'the other servers may lack the lock', mayViolate);
  return (
    cannotStay(application, USEFUL_HOLD) ?? {
      ...story(application, { steps, expect }),
      inTurn: true,
    }
  );
};

const clockJump: ForApplication = (application, topology) => {
  if (!can(topology, 'protocol') || topology === 'kubernetes') return undefined;
  const nodes = can(topology, 'succession')
    ? 'primary'
    : topology === 'independent'
      ? 'majority'
      : 'all';
  // The lock of a period is not measured, and may last far longer than the period: Laravel keeps
  // that of a minute for an hour.
  const by = Math.max(
    60_000,
    2 * (application.lease ?? 0),
    100 * Math.min(application.period ?? 0, WORK_LIMIT),
  );
  const jump = { name: 'jump', inject: { kind: 'step-clock', nodes, by } } as const;
  // A holder may still renew its lease before a rival that asks seldom, so one pass says little.
  const expect = afterLossOfServer(
    topology,
    "a lease ends by the server's wall clock",
    application.renews ? mayViolate : violates,
  );
  return onServers(application, jump, {
    expect,
    unhealed: true,
    ...headStartFor(expect, topology),
  });
};

/**
 * A scheduler stands still after its clock has gone back, so the story ends with the clocks ahead.
 */
const clockSkew: ForApplication = (application) => {
  if (application.period !== undefined) {
    return {
      why: 'would move a copy into another period',
      inShort: 'a jump would change the period',
    };
  }
  const stay = safeStayOf(application);
  // A rival that backs off must still ask during the rest of the stay.
  const calm = Math.round(Math.max(0, stay - (application.backOff ?? 0)) / 3);
  const inject = {
    kind: 'step-contender-clock',
    contender: 'its rivals',
    by: Math.max(60_000, 2 * (application.lease ?? 0)),
  } as const;
  const steps: Step[] = [
    { ...onHolder(application, 'inside', stay), let: [] },
    { name: 'ahead', when: { on: 'previous', plus: calm }, inject },
    watch(stay - calm),
    linger,
  ];
  const base = story(application, {
    steps,
    expect: holds("the servers end a lease, and no copy's clock does"),
    unhealed: true,
  });
  return (
    cannotStay(application, USEFUL_HOLD) ?? { ...base, recovery: { ...base.recovery, grants: 0 } }
  );
};

/** By the name of their scenario. */
export const APPLICATION_STORIES: Readonly<Record<string, ForApplication>> = {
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
  'each-in-turn': eachInTurn,
  'clock-jump': clockJump,
  'clock-skew': clockSkew,
  deploy: (application) =>
    cannotStay(application, USEFUL_HOLD) ?? deployStory(application, 'within-grace'),
  'deploy-timeout': (application) =>
    cannotStay(application, USEFUL_HOLD) ?? deployStory(application, 'past-grace'),
  'work-fails': failingWorkStory,
};
