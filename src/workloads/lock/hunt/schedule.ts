/**
 * Draws the random schedules of `hunt`. An example is: "delay the victim's replies while it is
 * acquiring, until the next holder enters". schedule-story.ts turns that into the steps of a run.
 *
 * The pairs of a moment and a hazard are shuffled like a deck of cards, so that each has its turn
 * before any comes again. Everything else is drawn freely, including further faults: a correct lock
 * survives any mix, and shrinking later removes what a failure does not need.
 */

import { draw, drawOne, randomFrom, shuffled } from '../../../model/random.ts';
import type { FaultSpec, Range } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { HAZARDS, type Hazard, LATE_REPLIES, PARTITION, SLOW_NETWORK, TARGETS } from './hazards.ts';
import type { HuntProfile } from './profile.ts';

/**
 * What the victim is doing when the faults begin. It is `acquiring` if the lock is free, and
 * `waiting` if another contender holds it.
 */
const MOMENTS = [
  'connecting',
  'acquiring',
  'waiting',
  'holding',
  'extending',
  'releasing',
] as const;
export type FaultMoment = (typeof MOMENTS)[number];

/**
 * How long a fault lasts.
 * - `next-enter`: until the next holder enters, so that whatever was delayed meets that holder.
 * - `next-exit`: until the next holder has left again.
 * - `brief` and `lease`: for a time, which `LEASES` gives in multiples of the lease.
 */
export type Duration = 'next-enter' | 'next-exit' | keyof typeof LEASES;
const LEASES = { brief: [0.1, 0.5], lease: [0.9, 1.6] } as const satisfies Record<string, Range>;

export interface DrawnFault {
  readonly hazard: Hazard;
  readonly fault: FaultSpec;
  readonly duration: Duration;
  /** Undefined if an event ends it. */
  readonly length: Millis | undefined;
}

export interface DrawnSchedule {
  readonly moment: FaultMoment;
  /** At most one for each of `TARGETS` (links, servers, clock, process), in that order. */
  readonly faults: readonly DrawnFault[];
  readonly contenders: number;
  /**
   * The lock is used before the faults begin. So its connections are open and its scripts are
   * loaded, and if it stops working, that is known to come from the faults.
   */
  readonly isWarm: boolean;
  /** The victim asks again after its first attempt. */
  readonly retries: boolean;
  /** The victim leaves the critical section at once. */
  readonly worksBriefly: boolean;
  /**
   * A built-in lock gets a timeout so long that it waits for late replies. This imitates clients
   * without a timeout, which are as common as those with one.
   */
  readonly isPatient: boolean;
  /** The lease is so long that a key left behind stops everybody. */
  readonly hasLongLease: boolean;
}

/**
 * A program with its own work, such as a job queue, only reports its holds, so no other moment can
 * be chosen. A late connect needs a lock that runs in the test's own process.
 */
const momentsOn = ({ ownWork, isInProcess }: HuntProfile): readonly FaultMoment[] =>
  ownWork === undefined
    ? MOMENTS.filter((moment) => isInProcess || moment !== 'connecting')
    : ['holding'];

const hazardsAt = (moment: FaultMoment, profile: HuntProfile): readonly Hazard[] =>
  HAZARDS.filter((hazard) => {
    // Injecting a fault includes proving it, and for latency that takes longer than a hold lasts.
    // So latency must begin before the first attempt.
    if (hazard === SLOW_NETWORK) return moment === 'acquiring';
    // A connecting lock has no state that a process, a clock or a restart could spoil.
    return hazard.fits(profile) && (moment !== 'connecting' || hazard.target === 'links');
  });

const pairsOn = (profile: HuntProfile): (readonly [FaultMoment, Hazard])[] =>
  momentsOn(profile).flatMap((moment) =>
    hazardsAt(moment, profile).map((hazard) => [moment, hazard] as const),
  );

/** Repeated entries are drawn more often. */
const durationsOf = (moment: FaultMoment, hazard: Hazard): readonly Duration[] => {
  if (hazard === SLOW_NETWORK) return ['next-enter'];
  // No next holder can enter during an outage, so only time can end it.
  if (hazard.isOutage) return ['brief', 'lease'];
  return moment === 'connecting'
    ? ['next-enter']
    : ['next-enter', 'next-enter', 'next-enter', 'next-exit', 'brief', 'lease'];
};

const combination = (moment: FaultMoment, { name }: Hazard, duration: Duration): string =>
  `${moment} ${name} ${duration}`;

/** All combinations of a moment, a fault and a duration that can be drawn. */
export const combinationsOn = (profile: HuntProfile): ReadonlySet<string> =>
  new Set(
    pairsOn(profile).flatMap((pair) =>
      durationsOf(...pair).map((duration) => combination(...pair, duration)),
    ),
  );

export const combinationsIn = ({ moment, faults }: DrawnSchedule): string[] =>
  faults.map(({ hazard, duration }) => combination(moment, hazard, duration));

const FURTHER_FAULT_CHANCE = 0.15;

/** The hazard from the deck, and perhaps further ones on other targets. */
const drawHazards = (
  moment: FaultMoment,
  hazardFromDeck: Hazard,
  profile: HuntProfile,
  random: () => number,
): Hazard[] =>
  TARGETS.flatMap((target) => {
    if (target === hazardFromDeck.target) return [hazardFromDeck];
    // An acquire or a release takes less than a millisecond. A fault of the victim's process or
    // clock can hit it only while its answer is held back, so a network fault is always added.
    const needsDelayedReply =
      (moment === 'acquiring' || moment === 'releasing') && hazardFromDeck.target !== 'servers';
    if (target === 'links' && needsDelayedReply) {
      return [LATE_REPLIES.fits(profile) ? LATE_REPLIES : PARTITION];
    }
    const possible = hazardsAt(moment, profile).filter((hazard) => hazard.target === target);
    return possible.length > 0 && random() < FURTHER_FAULT_CHANCE
      ? [drawOne(random, possible)]
      : [];
  });

/** Schedule number `index` of the hunt with this seed. */
export const drawSchedule = (profile: HuntProfile, seed: string, index: number): DrawnSchedule => {
  const pairs = pairsOn(profile);
  const deck = shuffled(randomFrom(seed, 'deck', Math.floor(index / pairs.length)), pairs);
  const [moment, hazardFromDeck] = deck[index % deck.length] as (typeof deck)[number];
  const random = randomFrom(seed, 'schedule', index);
  // All faults of a schedule get the same kind of duration, as far as they can.
  const commonDuration = drawOne(random, durationsOf(moment, hazardFromDeck));
  const faults = drawHazards(moment, hazardFromDeck, profile, random).map((hazard): DrawnFault => {
    const possible = durationsOf(moment, hazard);
    const duration = possible.includes(commonDuration) ? commonDuration : drawOne(random, possible);
    const isTimed = duration === 'brief' || duration === 'lease';
    const length = isTimed
      ? 10 * Math.ceil((draw(random, LEASES[duration]) * profile.ttl) / 10)
      : undefined;
    return { hazard, fault: hazard.draw(profile, random), duration, length };
  });
  // Under these faults every query still arrives. So a Redlock can always delete the keys of a
  // failed attempt. A long lease exposes a lock that does not.
  const canCleanUp =
    profile.voters.length > 0 &&
    faults.every(({ hazard }) => hazard === LATE_REPLIES || hazard.target === 'clock');
  // `next-enter` is excluded, since the fault would then have to last until the long lease is over.
  const hasLongLease =
    canCleanUp && profile.mayChangeTtl && moment === 'acquiring' && commonDuration !== 'next-enter';
  const isWarm =
    moment !== 'connecting' && profile.ownWork === undefined && (hasLongLease || random() < 0.5);
  return {
    moment,
    faults,
    // A waiting victim needs a third contender, which holds the lock first.
    contenders: moment === 'waiting' || (commonDuration !== 'next-exit' && random() < 0.6) ? 3 : 2,
    isWarm,
    retries: moment !== 'extending' && (isWarm || moment === 'waiting' || random() < 0.3),
    worksBriefly: moment === 'releasing' || (moment === 'acquiring' && random() < 0.6),
    // A fault of the servers needs the short timeout, or any lock would wait until they are back.
    isPatient:
      !hasLongLease && faults.every(({ hazard }) => hazard.target !== 'servers') && random() < 0.65,
    hasLongLease,
  };
};
