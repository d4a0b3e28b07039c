/** Finds faults that have landed later than their step's `landsWithin` allows. */
import type { Turns } from '../../history/turns.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { duration } from '../../model/phrases.ts';
import type { Step } from '../../model/scenario.ts';
import { millis, type Nanos } from '../../model/time.ts';

/**
 * Undefined if the fault was in time. A server may grant the lock long before the `enter`, so the
 * time counts from the request.
 */
export const whyLate = (
  { landsWithin }: Step,
  { type, writer, at }: HistoryEvent,
  landedAt: Nanos,
  turns: Turns,
): string | undefined => {
  if (landsWithin === undefined) return undefined;
  const asked =
    type === 'enter'
      ? turns.held.findLast(({ asker, entered }) => asker === writer && entered.at === at)?.asked
      : undefined;
  const delay = millis(landedAt - (asked?.at ?? at));
  const moment = asked ? `${writer} had asked for the lock` : 'its event';
  return delay > landsWithin
    ? `its fault landed ${duration(delay)} after ${moment}, and had to land within ${duration(landsWithin)}. Run it again with --jobs 1, and let a program print \`enter\` right after its grant`
    : undefined;
};
