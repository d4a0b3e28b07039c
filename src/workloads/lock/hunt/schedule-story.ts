/**
 * Turns a random schedule of `hunt` into a story.
 *
 * The victim gets to the schedule's moment alone, such as acquiring or releasing. Then the faults
 * begin, and only then do the other contenders ask for the lock. With this order, a delayed reply
 * to the victim says "granted", and a delayed query of the victim meets the next holder.
 */

import { type Expectation, holds, mayViolate } from '../../../model/expectation.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import {
  type Behaviour,
  type ContenderSettings,
  contenderNames,
  type Range,
  type Servers,
  type Step,
  type Story,
} from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { nanosToMillis } from '../../../model/time.ts';
import { BACKOFF, ROUND_TRIP } from '../../../model/tolerances.ts';
import { hasAbility } from '../../../model/topology.ts';
import { VICTIM } from '../../../model/trial.ts';
import { CRASH, STOP } from './hazards.ts';
import type { HuntProfile } from './profile.ts';
import type { DrawnFault, DrawnSchedule, FaultMoment } from './schedule.ts';

const NEXT_HOLDER = 'c2';
/** Holds the lock while the victim waits for it. */
const FIRST_HOLDER = 'c3';

/** The timeouts of a built-in lock's queries, in milliseconds. */
const TIMEOUTS = { patient: '20000', impatient: '200' } as const;
/** Long enough for a query to be on its way. */
const SEND_TIME: Millis = nanosToMillis(ROUND_TRIP);
/** Longer than clients usually wait for a connection. */
const CONNECT_TIME: Millis = 2_500;
/** The judge calls a lock stuck only if nobody gets it for one lease plus this time. */
const STANDSTILL: Millis = nanosToMillis(BACKOFF);
const LONG_LEASE: Millis = 15_000;

export const storyOf = (schedule: DrawnSchedule, profile: HuntProfile): Story => {
  const { topology, ttl, voters } = profile;
  const timeout = schedule.isPatient ? TIMEOUTS.patient : TIMEOUTS.impatient;
  const servers = serversOf(schedule, profile);
  return {
    ...(Object.keys(servers).length > 0 && { servers }),
    ...(hasAbility(topology, 'redis') && {
      options: { [voters.length > 0 ? 'nodeTimeout' : 'timeout']: timeout },
    }),
    workload: workloadOf(schedule, profile),
    steps: [...openingOf(schedule, profile), ...endingOf(schedule, profile)],
    recovery: { grants: 2, within: 4 * ttl + STANDSTILL },
    // A random fault need not come while the lock is held.
    coverage: { faultsMeetLiveLock: false },
    expect: expectationOf(schedule, profile),
  };
};

/** No lock survives a Redis that comes back empty, so a kill gets an append-only file. */
const serversOf = ({ faults }: DrawnSchedule, { voters, canRestartAll }: HuntProfile): Servers => ({
  ...(voters.length > 0 && { independent: voters.length }),
  ...(canRestartAll &&
    faults.some(({ fault }) => effectsOf(fault.kind).losesKeys) && {
      redis: { appendonly: 'yes' },
    }),
});

/** The overlaps that any lock may have when its holder is held up beyond its lease. */
const OVERLAPS_OF_HELD_UP_HOLDER = [
  'mutual-exclusion:overrun',
  'mutual-exclusion:undetermined',
] as const;

/**
 * The failures to tolerate, since the built-in lock on these servers has them too. Only Redlock
 * promises to check the time that is left at a grant.
 */
const expectationOf = (
  { moment, faults, worksBriefly }: DrawnSchedule,
  { voters }: HuntProfile,
): Expectation => {
  if (voters.length === 0) {
    return mayViolate(
      [...OVERLAPS_OF_HELD_UP_HOLDER, 'mutual-exclusion:expired-grant', 'grant'],
      'a holder that is held up may outlast its lease',
    );
  }
  // Redlock must refuse a grant that arrives after its lease. If a user's lock accepts one, that
  // looks like an overrun: a holder inside after its lease. So an overrun is a bug if nothing but a
  // late grant can explain it: the victim's work is brief, and no fault can hold up a correct
  // holder.
  const mayHoldUpHolder = ({ hazard, duration }: DrawnFault): boolean =>
    hazard === STOP || hazard.target === 'servers' || duration === 'lease';
  return moment === 'acquiring' && worksBriefly && !faults.some(mayHoldUpHolder)
    ? holds('a grant that comes after its lease is refused')
    : mayViolate(OVERLAPS_OF_HELD_UP_HOLDER, 'a holder that is held up may outlast its lease');
};

const exactly = (time: Millis): Range => [Math.round(time), Math.round(time)];

/** How long the victim holds the lock, at the moments that need more than a short hold. */
const HOLD_IN_LEASES: Partial<Record<FaultMoment, number>> = { extending: 2, holding: 0.6 };

const behaviourOfVictim = (
  { moment, retries, worksBriefly }: DrawnSchedule,
  profile: HuntProfile,
): Behaviour => {
  const { ttl } = profile;
  const leases = HOLD_IN_LEASES[moment] ?? 0.25;
  return {
    ...(!worksBriefly && { hold: exactly(leases * ttl) }),
    ...(moment === 'extending' &&
      profile.extends && { extend: { every: Math.round(ttl / 4), onRefusal: 'leave' } }),
    ...(!retries && { attempts: 1 }),
    ...(moment === 'connecting' && { connects: 'late' }),
  };
};

/** The contenders that ask for the lock from the start. The others wait until a step lets them. */
const startersOf = ({ moment, isWarm }: DrawnSchedule): string[] => {
  // These two play the warm-up. An extending victim warms up alone, with its first extension.
  if (isWarm && moment !== 'extending') return [VICTIM, NEXT_HOLDER];
  if (moment === 'waiting') return [FIRST_HOLDER];
  // A connecting or acquiring victim must not ask before the faults are in effect.
  return moment === 'connecting' || moment === 'acquiring' ? [] : [VICTIM];
};

const workloadOf = (schedule: DrawnSchedule, profile: HuntProfile): ContenderSettings => {
  const { moment, faults, contenders, hasLongLease } = schedule;
  const { ttl } = profile;
  const starters = startersOf(schedule);
  const behaviours: Record<string, Behaviour> = {
    [VICTIM]: behaviourOfVictim(schedule, profile),
    // If a fault ends when the next holder exits, the victim's delayed query should find the lock
    // free, so that holder pauses (`think`) before it asks again. Otherwise the query should find
    // the lock taken, so that holder stays inside (`hold`).
    [NEXT_HOLDER]: {
      [faults.some(({ duration }) => duration === 'next-exit') ? 'think' : 'hold']: exactly(
        0.3 * ttl,
      ),
    },
    ...(moment === 'waiting' && { [FIRST_HOLDER]: { hold: exactly(0.7 * ttl), attempts: 1 } }),
  };
  return {
    contenders,
    ttl: hasLongLease ? LONG_LEASE : ttl,
    hold: [20, 40],
    think: [30, 60],
    retry: [10, 30],
    waiting: contenderNames(contenders).filter((name) => !starters.includes(name)),
    roles: Object.fromEntries(
      Object.entries(behaviours).filter(([, behaviour]) => Object.keys(behaviour).length > 0),
    ),
  };
};

/** When a step begins. */
type Cue = Pick<Step, 'when' | 'detain' | 'atLatest'>;

const AT_ONCE: Cue = { when: { on: 'previous' } };
const ONCE_SENT: Cue = { when: { on: 'previous', plus: SEND_TIME } };

const onEnter = (by: string): Cue => ({ when: { on: 'event', type: 'enter', by } });

/** The holder stays until the step has taken effect. */
const whileInside = (by: string, ttl: Millis): Cue => ({
  ...onEnter(by),
  detain: { gate: 'exit', until: 'done', atMost: Math.round(0.8 * ttl) },
});

const injection = ({ hazard, fault, length }: DrawnFault): Step => ({
  name: hazard.name,
  ...AT_ONCE,
  inject: fault,
  ...(length !== undefined && { for: length }),
});

const startingAt = (cue: Cue, steps: readonly Step[]): Step[] =>
  steps.map((step, index) => (index === 0 ? { ...step, ...cue } : step));

/** Brings the victim to its moment, injects the faults, and lets the others in. */
const openingOf = (
  { moment, faults, contenders, isWarm }: DrawnSchedule,
  { ttl }: HuntProfile,
): Step[] => {
  const latecomers = contenderNames(contenders).filter(
    (name) => name !== VICTIM && !(moment === 'waiting' && name === FIRST_HOLDER),
  );
  const othersAsk: Step = { name: 'others-ask', ...AT_ONCE, let: latecomers };
  const victimAsks: Step = { name: 'victim-asks', ...AT_ONCE, let: [VICTIM] };
  // Before the faults, a warm schedule lets two holds pass, and then halts all contenders. The next
  // holder and those in `keep` stay halted until a later step lets them ask.
  const warmUp = (keep: readonly string[]): Step[] =>
    isWarm
      ? [
          {
            name: 'warm-up',
            when: { on: 'gate', gate: 'acquire', after: 2 },
            keep: [...keep, NEXT_HOLDER],
          },
        ]
      : [];
  const injections = faults.map(injection);
  switch (moment) {
    case 'connecting':
      // The others follow when the victim's first attempt has ended, with any outcome (`done`).
      return [
        ...injections,
        victimAsks,
        { ...othersAsk, when: { on: 'event', type: 'done', by: VICTIM }, atLatest: CONNECT_TIME },
      ];
    case 'acquiring': {
      // Faults of the network and the servers come before the victim asks. Those of its process and
      // its clock come after: it must run in order to ask, and must read its clock before that
      // jumps. The schedule lists its faults in this order.
      const earlyFaultCount = faults.filter(
        ({ hazard }) => hazard.target === 'links' || hazard.target === 'servers',
      ).length;
      return [
        ...warmUp([VICTIM]),
        ...injections.slice(0, earlyFaultCount),
        victimAsks,
        ...startingAt(ONCE_SENT, [...injections.slice(earlyFaultCount), othersAsk]),
      ];
    }
    case 'waiting': {
      const firstHolderAsks: Step[] = isWarm
        ? [{ name: 'holder-asks', ...AT_ONCE, let: [FIRST_HOLDER] }]
        : [];
      return [
        ...warmUp([VICTIM]),
        ...firstHolderAsks,
        { ...victimAsks, ...onEnter(FIRST_HOLDER) },
        ...startingAt(ONCE_SENT, injections),
        othersAsk,
      ];
    }
    case 'extending': {
      // The victim's first successful extension.
      const extended: Cue = {
        when: { on: 'event', type: 'ok', f: 'extend', by: VICTIM },
        atLatest: Math.round(0.8 * ttl),
      };
      return [...startingAt(isWarm ? extended : onEnter(VICTIM), injections), othersAsk];
    }
    case 'holding':
      return [...warmUp([]), ...startingAt(whileInside(VICTIM, ttl), injections), othersAsk];
    case 'releasing':
      // The victim leaves as soon as the first fault is in effect, and its release runs into it.
      return [
        ...warmUp([]),
        ...startingAt(whileInside(VICTIM, ttl), injections.slice(0, 1)),
        ...startingAt(ONCE_SENT, injections.slice(1)),
        othersAsk,
      ];
  }
};

/** Heals the faults that last until an event of the next holder. */
const endingOf = ({ faults }: DrawnSchedule, { ttl, ownWork = 0 }: HuntProfile): Step[] => {
  // Faults with a `length` heal by themselves.
  const openEndedFaults = faults.filter(({ length }) => length === undefined);
  if (openEndedFaults.length === 0) return [];
  // The next holder is kept inside during the healing, so that the victim's delayed queries meet
  // it. A killed victim has no such queries, and takes too long to restart.
  const entered = openEndedFaults.some(({ hazard }) => hazard === CRASH)
    ? onEnter(NEXT_HOLDER)
    : whileInside(NEXT_HOLDER, ttl);
  const cue: Cue = openEndedFaults.some(({ duration }) => duration === 'next-exit')
    ? { when: { on: 'event', type: 'exit', by: NEXT_HOLDER } }
    : entered;
  // The faults are healed after this time even if the next holder never comes. The victim's session
  // may last for twice its timeout, and a program may need the time of two jobs (`ownWork`).
  const atLatest =
    Math.round(2.5 * ttl) +
    2 * ownWork +
    (openEndedFaults.some(({ hazard }) => hazard.target === 'servers') ? STANDSTILL : 0);
  const hazards = openEndedFaults.map(({ hazard }) => hazard);
  const clockFaults = hazards.filter(({ target }) => target === 'clock').map(({ name }) => name);
  const otherFaults = hazards.filter(({ target }) => target !== 'clock').map(({ name }) => name);
  // The clock stays wrong until the victim has read its late answers.
  const steps: Step[] = [
    ...(otherFaults.length > 0 ? [{ name: 'heal', ...AT_ONCE, heal: otherFaults }] : []),
    ...(clockFaults.length > 0 ? [{ name: 'clock-right', ...ONCE_SENT, heal: clockFaults }] : []),
  ];
  return startingAt({ ...cue, atLatest }, steps);
};
