/**
 * Recognises a holder whose process ends as soon as its connection breaks. Some clients do that,
 * such as node-postgres without a listener for errors. If the lock ends with the connection too,
 * that stops the work as surely as a report of the loss would. No rival can meet such a holder, so
 * the fault has tested all that there is to test.
 */

import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';
import { TIME_TO_LEAVE } from '../../../model/tolerances.ts';

/** @param since the connection must have broken after this time, such as the start of a fault */
export const endedWithConnection = (
  { contender, abandoned, endAt }: Hold,
  since: Nanos,
  { lock, traffic, turns }: RunState,
): boolean => {
  const brokeOffWork = abandoned === 'left';
  if (!lock.mayEndWithConnection || !brokeOffWork) return false;
  const process = processOf(contender);
  const [brokeAt] = traffic.disconnectsOf(process, Math.max(since, endAt - TIME_TO_LEAVE), endAt);
  // The test records the death of a program only when it needs that program again.
  const death = turns.deaths.find(({ contender, at }) => contender === process && at >= endAt);
  // A program that has merely finished its work goes on to send queries.
  return (
    brokeAt !== undefined &&
    death !== undefined &&
    traffic.sentBy(process, brokeAt, death.at).length === 0
  );
};
