/**
 * Checks that a fault came soon enough. Some weaknesses pass quickly: a key that Redis has not yet
 * written to disk is lost only if the server is killed within a second. Such a step sets
 * `landsWithin`. If its fault comes later, the run proves nothing, and must not count as a pass.
 */

import type { Turns } from '../../history/turns.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { duration } from '../../model/phrases.ts';
import type { Step } from '../../model/scenario.ts';
import { type Nanos, nanosToMillis } from '../../model/time.ts';

/**
 * The delay counts from the event that triggered the step. If that is an `enter` into the critical
 * section, it counts from the start of the holder's acquire instead, because a server may have
 * granted the lock long before.
 * @returns the explanation for the user, or undefined if the fault was in time
 */
export const whyLate = (
  { landsWithin }: Step,
  { type, writer, at }: HistoryEvent,
  landedAt: Nanos,
  turns: Turns,
): string | undefined => {
  if (landsWithin === undefined) return undefined;
  const acquire =
    type === 'enter'
      ? turns.held.findLast(({ asker, entered }) => asker === writer && entered.at === at)?.asked
      : undefined;
  const delay = nanosToMillis(landedAt - (acquire?.at ?? at));
  const moment = acquire ? `${writer} had asked for the lock` : 'its event';
  return delay > landsWithin
    ? `its fault landed ${duration(delay)} after ${moment}, and had to land within ${duration(landsWithin)}. Let a program print \`enter\` right after its grant`
    : undefined;
};
