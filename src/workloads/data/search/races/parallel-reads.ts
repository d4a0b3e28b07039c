/**
 * Finds the stale read of a call that works in parallel branches, as with `Promise.all`. A race
 * holds only one branch, so the stop before a window need not be the query that opens it.
 */

import { isNamedIn, targetOf, touches } from '../../../../history/call-effects.ts';
import { preferring } from '../../../../judge/data/conflict.ts';
import { isStale } from './causes.ts';
import type { Stop, Walk } from './walk.ts';
import { type HarmWindow, harmIn } from './windows.ts';

/** Its numbers are positions among the stops of the walk. */
export interface Bounds extends Pick<HarmWindow, 'opensWith' | 'closesWith'> {
  /** A race without the harm, in which the rival came before the opening query. */
  readonly control: number;
}

/** Whether another branch went on to write while this read was held. */
const isReadInBranch = (walk: Walk, stop: number): boolean => {
  const { overtaking = [] } = walk.outcomeAt(stop)?.trace ?? {};
  return (
    !walk.stops[stop]?.place.writes &&
    walk.stops.some(({ place, position }) => place.writes && overtaking.includes(position))
  );
};

/** Undefined if several different reads may open the window. */
export const boundsOf = (walk: Walk, window: HarmWindow): Bounds | undefined => {
  const { opensWith, inside, closesWith, harm } = window;
  const inSequence = { opensWith, closesWith, control: opensWith };
  const { place, position } = walk.stops[inside] as Stop;
  const harmful = walk.outcomeAt(inside)?.trace;
  const held = harmful?.queries.get(position);
  // Only if the window lies among the branches can a read before it be its cause.
  const isAmongBranches = Boolean(walk.outcomeAt(opensWith)?.trace?.overtaking.length);
  const reads = [...walk.stops.keys()]
    .slice(isAmongBranches ? 0 : opensWith, inside)
    .filter((stop) => isReadInBranch(walk, stop));
  if (!harmful || !held || reads.length === 0) return inSequence;

  const suspects = [...new Set([opensWith, ...reads])].flatMap((stop) => {
    const read = walk.stops[stop] as Stop;
    const control = [opensWith, stop].find((other) => {
      const outcome = walk.outcomeAt(other);
      const isHarmless = harmIn(outcome)?.every((name) => !harm.includes(name));
      const harmless = outcome?.trace;
      return isHarmless && harmless && isStale(read.position, { harmless, harmful });
    });
    const query = harmful.queries.get(read.position);
    if (control === undefined || !query) return [];
    return { stop, control, read: read.place, isOnHeldData: touches(query, targetOf(held)) };
  });
  const likeliest = preferring(suspects, ({ isOnHeldData }) => isOnHeldData);
  // Branches that run the same code send the same queries, usually in the same order.
  const [chosen] = preferring(likeliest, ({ read }) => read.count === place.count);
  if (!chosen) return reads.includes(opensWith) ? undefined : inSequence;
  if (likeliest.some(({ read }) => read.shape !== chosen.read.shape)) return undefined;
  // The later stops of the window may belong to other branches.
  const isHeldAtWrite = place.writes && (chosen.isOnHeldData || isNamedIn(harm, held));
  return {
    opensWith: chosen.stop,
    closesWith: isHeldAtWrite ? inside : closesWith,
    control: chosen.control,
  };
};
