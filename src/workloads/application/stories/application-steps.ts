/**
 * The building blocks of the stories for an application.
 *
 * The test cannot tell an instance when to take its lock. So the typical story is
 * `[onHolder, watchForRival, LET_OVERLAP_SHOW]`: wait until any instance enters, detain it while a
 * fault is injected, and watch whether a rival enters too. All times follow from what the preflight
 * has measured.
 */

import { type Application, certainLeaseOf, USUAL_WORK } from '../../../model/application.ts';
import type { Expectation } from '../../../model/expectation.ts';
import { needsWorkAddress, type Objection } from '../../../model/objection.ts';
import { duration } from '../../../model/phrases.ts';
import {
  type ContenderSettings,
  type FaultSpec,
  NO_FURTHER_GRANTS,
  type Scenario,
  type Step,
  type Story,
} from '../../../model/scenario.ts';
import { patienceOf } from '../../../model/takeover-waits.ts';
import type { TopologyKind } from '../../../model/topology.ts';

/** A scenario that is not in the catalogue, since only certain applications get it. */
export interface FurtherScenario extends Pick<Scenario, 'name' | 'sentence' | 'story'> {
  /** Undefined if the scenario is for other servers. */
  readonly storyOn: (topology: TopologyKind) => Story | undefined;
}

/**
 * This is added to the limits of steps. It covers the start of an instance that the story does not
 * wait for, and the time to prove that a fault has taken effect.
 */
export const STEP_SLACK = 30_000;
/**
 * If work is due less often than this, stories save time: for example, their recovery waits for no
 * further hold.
 */
export const SHORT_PERIOD = 10_000;
/**
 * Faults that make instances late begin this long before their timers fire, so that they are proved
 * by then.
 */
const BEFORE_TIMERS = 3_000;

/**
 * How long the test may keep a holder inside. It must leave before its client's timeout, and before
 * its lease ends unless that is renewed. Otherwise the test itself would cause a failure.
 */
export const safeHoldTimeOf = (application: Application): number => {
  const { renews, hangsUpAfter = Number.POSITIVE_INFINITY, period } = application;
  // A lock that is renewed, or is taken for a whole period, does not end under its holder. The
  // holder then stays for as long as a takeover could take (`patienceOf`).
  const holdTime =
    renews || period !== undefined ? patienceOf(application) : 0.9 * certainLeaseOf(application);
  return Math.round(Math.min(holdTime, 0.8 * hangsUpAfter));
};

export const whyCannotHold = (
  { longestHold, hangsUpAfter = Number.POSITIVE_INFINITY }: Application,
  time: number,
): Objection | undefined => {
  if (hangsUpAfter < time) {
    return {
      why: `needs work of ${duration(time)}, and the client gives up its call to the mock API after ${duration(hangsUpAfter)}. Raise that timeout`,
      inShort: `needs a timeout above ${duration(time)} for the call to $WORK_URL`,
    };
  }
  return longestHold < time
    ? needsWorkAddress(
        `needs work of ${duration(time)}, and its holds take ${duration(longestHold)}`,
      )
    : undefined;
};

export const NOW = { on: 'previous' } as const;
export const after = (time: number) => ({ on: 'previous', plus: time }) as const;
/** Triggers a step when another instance enters with the holder's key. */
export const RIVAL_ENTERS = { on: 'event', type: 'enter', held: true } as const;
export const CUT: FaultSpec = { kind: 'cut', nodes: 'all', from: 'the holder', direction: 'both' };
/** Keeps the holder inside until a rival has been in too, or for `atMost`. */
export const keepInside = (atMost: number) =>
  ({ gate: 'exit', until: 'another-exit', atMost }) as const;

/**
 * The start of a step that waits until any instance enters, and keeps it inside for up to `atMost`.
 */
export const onHolder = (application: Application, name: string, atMost: number) =>
  ({
    name,
    when: { on: 'event', type: 'enter' },
    limit: patienceOf(application) + STEP_SLACK,
    detain: keepInside(atMost),
  }) as const;

export const watchForRival = (time: number): Step => ({
  name: 'rival',
  when: RIVAL_ENTERS,
  atLatest: time,
  let: [],
});

/**
 * A short wait after a rival has entered, since an overlap must last for a while to show in a log.
 */
export const LET_OVERLAP_SHOW: Step = { name: 'beside', when: after(600), let: [] };

interface Outline {
  readonly steps: readonly Step[];
  readonly expect: Expectation;
  /** The work must go on before the faults are healed. */
  readonly unhealed?: true;
  /**
   * The steps whose faults must hit while somebody holds the lock, or the run proves nothing.
   * Default: all.
   */
  readonly meeting?: readonly string[];
  readonly instances?: number;
  readonly workload?: Pick<Partial<ContenderSettings>, 'hold' | 'waiting' | 'roles'>;
}

/** Completes the steps to a story, with settings and a recovery that suit the application. */
export const storyOf = (
  application: Application,
  { steps, expect, unhealed, meeting, instances = 2, workload }: Outline,
): Story => {
  const {
    lease = certainLeaseOf(application),
    period,
    interval,
    worksOnce,
    isLeader,
    longestHold,
    takeoverLimit,
  } = application;
  // After the faults, further holds normally prove that the lock works again. None can be expected
  // from a leader's log, from work that is done only once, or soon enough from rare work.
  const expectsNoFurtherHold =
    worksOnce || (isLeader && !application.callsWork) || (period ?? interval) > SHORT_PERIOD;
  // `longestHold` is infinite if the test decides when the work ends.
  const hold = Number.isFinite(longestHold) ? Math.min(longestHold, lease) : USUAL_WORK;
  return {
    // An application sets its own pace, so `think` and `retry` add no pause between attempts.
    workload: {
      contenders: instances,
      ttl: lease,
      hold: [hold, hold],
      think: [0, 0],
      retry: [0, 0],
      ...workload,
    },
    steps,
    recovery: {
      grants: expectsNoFurtherHold ? NO_FURTHER_GRANTS : 2,
      within: takeoverLimit + 2 * interval,
      ...(unhealed && { unhealed }),
    },
    coverage: { faultsMeetLiveLock: meeting ?? true },
    expect,
  };
};

export const withoutFurtherGrants = (story: Story): Story => ({
  ...story,
  recovery: { ...story.recovery, grants: NO_FURTHER_GRANTS },
});

type FaultStep = Pick<Step, 'name'> & { readonly inject: FaultSpec; readonly for?: number };

/** The rest of a story that is built around one fault. */
export interface AroundFault extends Omit<Outline, 'steps'> {
  readonly before?: readonly Step[];
  /** The steps right after the fault. */
  readonly sequel?: readonly Step[];
  /**
   * Gives the rival a head start. After the servers have lost a lock, the holder's renewal races
   * the rival's attempt, and a holder that wins passes by luck. So the holder's queries are held
   * back: for as long as that cannot end its lease, or to the end of the story if the lock is lost
   * for certain.
   */
  readonly headStart?: 'within-lease' | 'to-the-end';
  /** If no rival enters, the story does not apply, and its run is skipped with this reason. */
  readonly withoutRival?: string | undefined;
}

/**
 * A holder with a shorter lease is not cut off for a head start, since proving and healing the cut
 * would use the lease up.
 */
const LEAST_LEASE_FOR_CUT = 2_000;

/** How long the holder can be cut off without losing its lease. */
const headStartOf = (application: Application, hasTakenOver: boolean): number => {
  const { lease = 0, isLeader } = application;
  const longest = (2 * lease) / 3;
  // A holder that has just taken over has a whole lease.
  if (hasTakenOver) return Math.round(longest);
  // A leader may be due to renew, with part of its lease gone.
  if (isLeader) return Math.round(lease / 3);
  // A measured lease may be too long, since it includes the wait for the rival's attempt.
  return Math.round(Math.min(longest, 0.9 * certainLeaseOf(application)));
};

interface DuringHold extends AroundFault {
  /** The steps of `before` kill a holder, and the fault is for the instance that takes over. */
  readonly hasTakenOver?: boolean;
}

/** The steps that detain the holder and inject the fault, after a cut if there is a head start. */
const faultStepsOf = (
  application: Application,
  fault: FaultStep,
  { headStart, hasTakenOver = false }: DuringHold,
): Step[] => {
  const { renews, hangsUpAfter, lease = 0 } = application;
  const { name, ...injection } = fault;
  const holdTime = safeHoldTimeOf(application);
  // If neither its lease nor its client's timeout limits the holder, it also stays while a slow
  // fault takes effect.
  const atMost = renews && !hangsUpAfter ? holdTime + 2 * STEP_SLACK : holdTime;
  const { when: anyoneEnters, limit, detain } = onHolder(application, name, atMost);
  const when = hasTakenOver ? RIVAL_ENTERS : anyoneEnters;

  const needsCut = headStart && renews && lease >= LEAST_LEASE_FOR_CUT;
  if (!needsCut) return [{ name, when, limit, detain, ...injection }];

  const cutToTheEnd = { name: 'late-renewal', when, limit, detain, inject: CUT };
  const cut =
    headStart === 'to-the-end'
      ? cutToTheEnd
      : { ...cutToTheEnd, for: headStartOf(application, hasTakenOver) };
  return [cut, { ...fault, when: NOW, limit }];
};

/** A story in which a holder is kept inside through a fault, but not beyond its lease. */
export const faultDuringHold = (
  application: Application,
  fault: FaultStep,
  around: DuringHold,
): Story => {
  const { before = [], sequel = [], withoutRival, ...outline } = around;
  const holdTime = safeHoldTimeOf(application);
  const faults = faultStepsOf(application, fault, around);
  const rival: Step =
    withoutRival === undefined
      ? watchForRival(holdTime)
      : { name: 'rival', when: RIVAL_ENTERS, limit: holdTime, leftOut: withoutRival, let: [] };
  const steps = [...before, ...faults, ...sequel, rival, LET_OVERLAP_SHOW];
  return storyOf(application, { steps, meeting: [fault.name], ...outline });
};

/**
 * Steps that wait until just before the next period begins. If instances were held back any sooner,
 * they might not have started yet, or might give up during the long wait.
 */
export const beforeTimers = ({ interval }: Application): Step[] => [
  { name: 'started', when: after(SHORT_PERIOD), let: [] },
  {
    name: 'due',
    when: { on: 'period', before: BEFORE_TIMERS },
    limit: interval + STEP_SLACK,
    let: [],
  },
];

/** Makes c2 late by cutting its connections, so that its query waits on the way. */
export const LATE_QUERY = {
  name: 'late-request',
  inject: { kind: 'cut', nodes: 'all', from: 'c2', direction: 'both' },
} as const;

/**
 * Makes c3 late by stopping its process. Unlike a query that waits on the way, this survives a
 * server closing its connections.
 */
export const LATE_TIMER = {
  name: 'late-timer',
  inject: { kind: 'stop-contender', contender: 'c3' },
} as const;

/**
 * A story for periodic work. All timers fire together, and only an instance that asks late in a
 * period can repeat its work. So the faults of `late` hold instances back until c1 has done the
 * job, and until `fault` is over.
 */
export const withLateInstances = (
  application: Application,
  { late, fault }: { readonly late: readonly FaultStep[]; readonly fault?: FaultStep },
  { before = [], sequel = [], ...outline }: AroundFault,
): Story => {
  const { interval, longestHold } = application;
  const jobTime = Number.isFinite(longestHold) ? longestHold : USUAL_WORK;
  // A late instance may be the one that schedules the jobs, and c1 then gets none. So the wait for
  // c1 ends after two periods. Waiting until c1 takes over would test a cut-off leader instead.
  const done = {
    when: { on: 'event', type: 'exit', by: 'c1' },
    atLatest: 2 * interval + jobTime,
    limit: 2 * interval + STEP_SLACK,
  } as const;
  const steps: Step[] = [
    ...(interval > SHORT_PERIOD ? beforeTimers(application) : []),
    ...before,
    ...late.map((step) => ({ ...step, when: NOW })),
    { name: 'done', let: [], ...done },
    ...(fault ? [{ ...fault, when: NOW }] : []),
    ...sequel,
    // The late instances go on only after the job has released its lock.
    { name: 'late', when: after(USUAL_WORK), heal: late.map(({ name }) => name) },
    watchForRival(Math.min(interval, SHORT_PERIOD)),
    { name: 'repeated', when: after(jobTime + USUAL_WORK), let: [] },
  ];
  return storyOf(application, {
    steps,
    meeting: [(fault ?? LATE_QUERY).name],
    instances: 1 + late.length,
    ...outline,
  });
};
