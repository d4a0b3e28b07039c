/**
 * Turns the windows of a pair of requests into its mistakes, each with the race that proves it. A
 * mistake often has a window in both requests, and the clearest one then stands for it.
 */

import { isNamedIn, lastingWrites } from '../../../../history/call-effects.ts';
import type { RaceCause } from '../../../../model/stored/data-trial.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { varied } from '../plan/plan-data.ts';
import { causeOf } from './causes.ts';
import { boundsOf } from './parallel-reads.ts';
import { subjectOf } from './subject.ts';
import type { Stop, Walk } from './walk.ts';
import { type HarmWindow, harmIn, windowsOf } from './windows.ts';

export interface RaceMistake {
  /** The race that shows it best. It carries the cause into the history of its run. */
  readonly proof: DataCase;
  /** The race just before its window, which must not show the harm. */
  readonly control: DataCase;
  readonly harm: readonly string[];
  /**
   * No window from a worker's walk can replace this one as the proof, so it can be reported before
   * those walks are played.
   */
  readonly isFinal: boolean;
}

interface Candidate {
  readonly walk: Walk;
  readonly race: DataCase;
  readonly control: DataCase;
  readonly cause: RaceCause;
  readonly harm: readonly string[];
  /** How directly the cause accounts for the harm, from 0 to 3. Higher is clearer. */
  readonly clarity: number;
}

const positionsOf = ({ opensWith, closesWith = -1 }: HarmWindow, stops: readonly Stop[]) => ({
  opensWith: stops[opensWith]?.position,
  closesWith: stops[closesWith]?.position,
});

/**
 * The clearest proof holds the call at its dependent write. That stop may have had no race, so the
 * last race up to it must show that the rival still gets through, and does the same harm. Otherwise
 * the proof is the race that has failed inside the window.
 */
const stopOfProof = (walk: Walk, { inside, harm }: HarmWindow, cause: RaceCause): number => {
  const { stops } = walk;
  const atWrite = stops.findIndex(({ position }) => position === (cause.write ?? cause.closesWith));
  if (atWrite <= inside) return inside;
  const lastRaced = stops.findLastIndex((_, stop) => stop <= atWrite && walk.outcomeAt(stop));
  const writesOfRivalAt = (stop: number): number =>
    lastingWrites(walk.outcomeAt(stop)?.trace?.meanwhile ?? []).length;
  const showsHarm = harm.every((name) => harmIn(walk.outcomeAt(lastRaced))?.includes(name));
  return showsHarm && writesOfRivalAt(lastRaced) === writesOfRivalAt(inside) ? atWrite : inside;
};

/** A window counts the stops of its walk, whereas a cause counts the places of the profile. */
const candidateOf = (walk: Walk, window: HarmWindow): Candidate[] => {
  const bounds = boundsOf(walk, window);
  if (!bounds) return [];
  const { opensWith: openingStop, closesWith: closingStop, control } = bounds;
  const { inside, harm } = window;
  const { stops } = walk;
  const harmless = walk.outcomeAt(control)?.trace;
  const failure = walk.outcomeAt(inside);
  if (!harmless || failure?.result !== 'broken' || !failure.trace) return [];
  const { trace: harmful, dependentData = harm } = failure;
  const evidence = { harmless, harmful, dependentData };
  const closing = closingStop === undefined ? undefined : stops[closingStop];
  const cause = causeOf(stops[openingStop] as Stop, closing, evidence);
  if (!cause) return [];
  const dependentWrite = harmful.queries.get(cause.write ?? -1);
  const clarity = [
    cause.kind !== 'exposure',
    dependentWrite !== undefined,
    dependentWrite !== undefined && isNamedIn(harm, dependentWrite),
  ].filter(Boolean).length;
  const subject = subjectOf({
    ...failure,
    harm,
    read: harmful.queries.get(cause.read ?? cause.opensWith),
    write: dependentWrite ?? harmful.queries.get(cause.closesWith ?? -1),
  });
  const raceAt = (stop: number): DataCase => (stops[stop] as Stop).race;
  return [
    {
      walk,
      race: raceAt(stopOfProof(walk, window, cause)),
      cause: {
        ...cause,
        ...(subject && { subject }),
        // Only among parallel branches does the cause lie elsewhere than at the window's start.
        ...(openingStop !== window.opensWith && { window: positionsOf(window, stops) }),
      },
      control: raceAt(control),
      harm,
      clarity,
    },
  ];
};

/** Parallel branches that run the same code send one write several times, in any order. */
const haveSameWrite = (one: Candidate, other: Candidate): boolean => {
  const [write, otherWrite] = [one, other].map(({ walk, cause }) =>
    walk.stops.find(({ position }) => position === cause.write),
  );
  const isParallel = one.cause.window ?? other.cause.window;
  return isParallel
    ? write?.place.shape === otherWrite?.place.shape
    : one.cause.write === other.cause.write;
};

/**
 * Whether `one` is a mistake of its own. In one walk, two stale reads that feed the same write are
 * mended together. In two walks, windows with a common harm are two views of one mistake.
 */
const isApartFrom = (one: Candidate, other: Candidate): boolean =>
  one.cause.write !== undefined &&
  (one.walk === other.walk
    ? !haveSameWrite(one, other)
    : !one.harm.some((name) => other.harm.includes(name)));

const isFinal = ({ race, cause }: Candidate): boolean =>
  cause.write !== undefined && race.trial.data.at?.worker === undefined;

export const mistakesIn = (walks: readonly Walk[]): RaceMistake[] => {
  const chosen: Candidate[] = [];
  const candidates = walks
    .flatMap((walk) => windowsOf(walk).flatMap((window) => candidateOf(walk, window)))
    .toSorted(
      (one, other) => Number(isFinal(other)) - Number(isFinal(one)) || other.clarity - one.clarity,
    );
  for (const candidate of candidates) {
    if (chosen.every((other) => isApartFrom(candidate, other))) chosen.push(candidate);
  }
  return chosen.map((candidate, index) => {
    const { race, control, cause, harm } = candidate;
    const isFurther = chosen
      .slice(0, index)
      .some((earlier) => earlier.race.trial.data.heldSide === race.trial.data.heldSide);
    const proof = varied(race, { cause: { ...cause, ...(isFurther && { isFurther }) } });
    return { proof, control, harm, isFinal: isFinal(candidate) };
  });
};
