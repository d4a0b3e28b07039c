/**
 * Finds the windows of a walk. A window opens with a query if the rival is harmless just before it,
 * and harmful just after it. Each column has its own window, so a call that loses two updates has
 * two.
 */

import { isDeepStrictEqual } from 'node:util';
import { doneAt } from '../../../../history/call-effects.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { DataCase } from '../plan/plan-data.ts';
import type { Walk } from './walk.ts';

type Played = Pick<Walk, 'stops' | 'outcomeAt'>;

/** Its numbers are positions among the stops of the walk. */
export interface HarmWindow {
  readonly opensWith: number;
  /** The first stop at which the rival does this harm. */
  readonly inside: number;
  /** Undefined unless the races on both sides of the window's end have given an answer. */
  readonly closesWith: number | undefined;
  /** What goes wrong in it, such as `stock.units`. */
  readonly harm: readonly string[];
}

interface HarmAtStop {
  readonly stop: number;
  readonly harm: readonly string[];
}

/** Undefined if the race has no answer, or has shown a bug that is no race. */
export const harmIn = (outcome: TrialOutcome | undefined): readonly string[] | undefined => {
  if (outcome?.result === 'holds') return [];
  return outcome?.result === 'broken' && outcome.bug === 'data:race' ? outcome.harm : undefined;
};

/**
 * Whether the server answered the call's next write while this stop's query was still held back.
 * A write that background work sends too is skipped, since it may not belong to the call.
 */
const hasWrittenMeanwhile = (walk: Played, stop: number): boolean => {
  const { race, trace } = walk.outcomeAt(stop) ?? {};
  const next = walk.stops.slice(stop + 1).find(({ place }) => place.writes && !place.isShared);
  const write = trace?.queries.get(next?.position ?? -1);
  return write !== undefined && race !== undefined && doneAt(write) < race.releasedAt;
};

/**
 * Whether the race at this stop says nothing about the window. The call may not have sent that
 * query, or may have gone on without waiting for it. The query then belongs to a parallel branch, or
 * to background work such as the poll of a queue. Only a held write that did harm still counts then.
 */
const failedToHold = (walk: Played, stop: number): boolean => {
  const { result, trace } = walk.outcomeAt(stop) ?? {};
  if (result === 'absent') return true;
  if (walk.stops[stop]?.place.writes) return result === 'holds' && hasWrittenMeanwhile(walk, stop);
  const nextWrite = walk.stops.slice(stop + 1).find(({ place }) => place.writes);
  return trace?.overtaking.includes(nextWrite?.position ?? -1) === true;
};

/** Pairs each race that has an answer with the next such race. */
const neighboursOf = (walk: Played): { before: HarmAtStop; after: HarmAtStop }[] => {
  const harms = walk.stops.flatMap((_, stop) => {
    const harm = harmIn(walk.outcomeAt(stop));
    // If a call begins with parallel branches, no earlier race could bound their window.
    const isHarmlessStart = stop === 0 && harm?.length === 0;
    return harm && (isHarmlessStart || !failedToHold(walk, stop)) ? { stop, harm } : [];
  });
  // A rival that comes after the last query makes a serial order, which does no harm.
  const serialOrder = { stop: walk.stops.length, harm: [] };
  return harms.map((before, index) => ({ before, after: harms[index + 1] ?? serialOrder }));
};

const missingIn = (harm: readonly string[], other: readonly string[]): string[] =>
  harm.filter((name) => !other.includes(name));

/** The stops between two races, without the stops at which a race failed to hold the call. */
const stopsBetween = (walk: Played, before: HarmAtStop, after: HarmAtStop): number[] =>
  [...walk.stops.keys()]
    .slice(before.stop + 1, after.stop)
    .filter((stop) => !failedToHold(walk, stop));

/**
 * The next race that narrows a change of the harm down to a single query. Between two races with
 * different harm, it chooses:
 * - the last stop, if the walk chose the later race, because it did so for the query at that stop;
 * - the first stop, if there is no later race;
 * - otherwise the stop in the middle.
 * @param chosen the races of the walk itself
 */
export const narrowingRaceOf = (
  walk: Played,
  chosen: readonly DataCase[],
): DataCase | undefined => {
  for (const { before, after } of neighboursOf(walk)) {
    const hasSameHarm = isDeepStrictEqual(before.harm.toSorted(), after.harm.toSorted());
    const untried = stopsBetween(walk, before, after).filter((stop) => !walk.outcomeAt(stop));
    if (hasSameHarm || untried.length === 0) continue;
    const later = walk.stops[after.stop]?.race;
    if (!later) return walk.stops[untried[0] as number]?.race;
    const stop = untried.at(chosen.includes(later) ? -1 : Math.floor(untried.length / 2));
    return walk.stops[stop as number]?.race;
  }
  return undefined;
};

/**
 * The stop at which a part of this harm ends. A further stale read may only change its form, as
 * when a wrong total becomes a missing row, and the window then goes on.
 */
const closingOf = (walk: Played, opensWith: number, harm: readonly string[]) => {
  let followed = harm;
  for (const { before, after } of neighboursOf(walk)) {
    if (before.stop <= opensWith || missingIn(followed, after.harm).length === 0) continue;
    const otherHarm = missingIn(before.harm, followed);
    followed = missingIn(after.harm, otherHarm);
    if (followed.length > 0 && !walk.stops[before.stop]?.place.writes) continue;
    return stopsBetween(walk, before, after).length === 0 ? before.stop : undefined;
  }
  return undefined;
};

export const windowsOf = (walk: Played): HarmWindow[] =>
  neighboursOf(walk).flatMap(({ before, after }) => {
    const harm = missingIn(after.harm, before.harm);
    const hasGrown = harm.length > 0 && missingIn(before.harm, after.harm).length === 0;
    if (!hasGrown || stopsBetween(walk, before, after).length > 0) return [];
    return {
      opensWith: before.stop,
      inside: after.stop,
      closesWith: closingOf(walk, before.stop, harm),
      harm,
    };
  });
