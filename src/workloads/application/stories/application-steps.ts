/** The parts from which the stories for an application are made. */
import {
  type Application,
  certainLeaseOf,
  patienceOf,
  USUAL_WORK,
} from '../../../model/application.ts';
import type { Expectation } from '../../../model/expectation.ts';
import type { FaultSpec, Step, Story } from '../../../model/scenario.ts';

/** Covers the start of a copy that the story does not wait for, and the proof of a fault. */
export const SLACK = 30_000;
/** A longer period is not waited for a third time. */
export const SHORT_PERIOD = 10_000;
/** The time to inject and prove the faults that make copies late, before the timers fire. */
const BEFORE_TIMERS = 3_000;

/**
 * How long a holder may be kept without a fault. The test itself must neither outlast a lease that
 * is not renewed, nor the client's timeout.
 */
export const safeStayOf = (application: Application): number => {
  const { renews, hangsUpAfter = Number.POSITIVE_INFINITY, period } = application;
  const stay =
    renews || period !== undefined ? patienceOf(application) : 0.9 * certainLeaseOf(application);
  return Math.round(Math.min(stay, 0.8 * hangsUpAfter));
};

export const NOW = { on: 'previous' } as const;
export const after = (time: number) => ({ on: 'previous', plus: time }) as const;
export const RIVAL_ENTERS = { on: 'event', type: 'enter', held: true } as const;
export const CUT: FaultSpec = { kind: 'cut', nodes: 'all', from: 'the holder', direction: 'both' };
export const keep = (atMost: number) => ({ gate: 'exit', until: 'another-exit', atMost }) as const;

/** A step that begins when any copy is inside. */
export const onHolder = (application: Application, name: string, atMost: number) =>
  ({
    name,
    when: { on: 'event', type: 'enter' },
    limit: patienceOf(application) + SLACK,
    detain: keep(atMost),
  }) as const;

/** Ends when a rival enters, or after `time`. */
export const watch = (time: number): Step => ({
  name: 'rival',
  when: RIVAL_ENTERS,
  atLatest: time,
  let: [],
});

/** The overlap must last long enough for a log to show it. */
export const linger: Step = { name: 'beside', when: after(600), let: [] };

interface Outline {
  readonly steps: readonly Step[];
  readonly expect: Expectation;
  /** The work must go on before the faults are healed. */
  readonly unhealed?: true;
  /** The steps whose faults must meet a holder. Default: all. */
  readonly meeting?: readonly string[];
  readonly copies?: number;
}

export const story = (
  application: Application,
  { steps, expect, unhealed, meeting, copies = 2 }: Outline,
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
  // A leader's log shows no further grant, and neither does work that is done only once.
  const isLast =
    worksOnce || (isLeader && !application.callsWork) || (period ?? interval) > SHORT_PERIOD;
  const hold = Number.isFinite(longestHold) ? Math.min(longestHold, lease) : USUAL_WORK;
  return {
    workload: { contenders: copies, ttl: lease, hold: [hold, hold], think: [0, 0], retry: [0, 0] },
    steps,
    recovery: {
      grants: isLast ? 0 : 2,
      within: takeoverLimit + 2 * interval,
      ...(unhealed && { unhealed }),
    },
    coverage: { faultsMeetLiveLock: meeting ?? true },
    expect,
  };
};

type FaultStep = Pick<Step, 'name'> & { readonly inject: FaultSpec; readonly for?: number };

export interface Around extends Omit<Outline, 'steps'> {
  /** The steps around the fault. */
  readonly before?: readonly Step[];
  readonly sequel?: readonly Step[];
  /**
   * After the servers have lost a lock, the holder's renewal races the rival's attempt, and a
   * holder that wins passes by luck. So its requests are held back for as long as that cannot end
   * its lease, or to the end of the story if the lock is lost for certain.
   */
  readonly headStart?: 'within-lease' | 'to-the-end';
}

/** Proving and healing a cut would use up a shorter lease. */
const LEAST_LEASE_FOR_CUT = 2_000;

/**
 * A holder that has just entered has a whole lease. A leader may be due to renew, and a measured
 * lease may be too long by the rival's wait.
 */
const headStartOf = (application: Application, hasTakenOver: boolean): number => {
  const { lease = 0, isLeader } = application;
  const most = (2 * lease) / 3;
  return Math.round(
    hasTakenOver ? most : isLeader ? lease / 3 : Math.min(most, 0.9 * certainLeaseOf(application)),
  );
};

/**
 * The holder stays through a fault, but not beyond its lease. `holder`: how its `enter` is awaited,
 * if not any will do.
 */
export const undisturbed = (
  application: Application,
  fault: FaultStep,
  {
    before = [],
    sequel = [],
    holder,
    headStart,
    ...outline
  }: Around & { readonly holder?: Pick<Step, 'when'> },
): Story => {
  const stay = safeStayOf(application);
  const atMost = application.renews && !application.hangsUpAfter ? stay + 2 * SLACK : stay;
  const { renews, lease = 0 } = application;
  const inside = { ...onHolder(application, fault.name, atMost), ...holder };
  const faults: Step[] =
    headStart && renews && lease >= LEAST_LEASE_FOR_CUT
      ? [
          {
            ...inside,
            name: 'late-renewal',
            inject: CUT,
            ...(headStart === 'within-lease' && {
              for: headStartOf(application, holder !== undefined),
            }),
          },
          { ...fault, when: NOW, limit: inside.limit },
        ]
      : [{ ...inside, ...fault }];
  const steps = [...before, ...faults, ...sequel, watch(stay), linger];
  return story(application, { steps, meeting: [fault.name], ...outline });
};

/** A copy that is held back for most of a long period may give up, or may not even have started. */
export const beforeTimers = ({ interval }: Application): Step[] => [
  { name: 'started', when: after(SHORT_PERIOD), let: [] },
  { name: 'due', when: { on: 'period', before: BEFORE_TIMERS }, limit: interval + SLACK, let: [] },
];

/** The request of c2 waits behind its link. */
export const LATE_REQUEST = {
  name: 'late-request',
  inject: { kind: 'cut', nodes: 'all', from: 'c2', direction: 'both' },
} as const;
/**
 * The timer of c3 fires after a pause. Unlike a request that waits, it outlives the connections to
 * a server.
 */
export const LATE_TIMER = {
  name: 'late-timer',
  inject: { kind: 'stop-contender', contender: 'c3' },
} as const;

/**
 * All timers fire together, and only a copy that asks late in a period can repeat its work. So the
 * faults of `late` hold copies back until c1 has done the job, and until `fault` is over.
 */
export const withLateCopies = (
  application: Application,
  { late, fault }: { readonly late: readonly FaultStep[]; readonly fault?: FaultStep },
  { before = [], sequel = [], ...outline }: Around,
): Story => {
  const { interval, longestHold } = application;
  const job = Number.isFinite(longestHold) ? longestHold : USUAL_WORK;
  // A late copy may be the one that schedules the jobs. To wait for its successor would cut off a
  // leader, which is another question.
  const done = {
    when: { on: 'event', type: 'exit', by: 'c1' },
    atLatest: 2 * interval + job,
    limit: 2 * interval + SLACK,
  } as const;
  const steps: Step[] = [
    ...(interval > SHORT_PERIOD ? beforeTimers(application) : []),
    ...before,
    ...late.map((step) => ({ ...step, when: NOW })),
    { name: 'done', let: [], ...done },
    ...(fault ? [{ ...fault, when: NOW }] : []),
    ...sequel,
    // The job's release comes first.
    { name: 'late', when: after(USUAL_WORK), heal: late.map(({ name }) => name) },
    watch(Math.min(interval, SHORT_PERIOD)),
    { name: 'repeated', when: after(job + USUAL_WORK), let: [] },
  ];
  return story(application, {
    steps,
    meeting: [(fault ?? LATE_REQUEST).name],
    copies: 1 + late.length,
    ...outline,
  });
};
