/**
 * Writes the explanation of a passed run for locks that promise something other than one holder at
 * a time: semaphores, read-write locks, and locks for work that is due once in each period. For
 * example: "40 holds, and never more than 3 at once."
 */

import { plural } from '../../model/phrases.ts';
import type { Contract } from '../../model/stored/contract.ts';

interface Counts {
  readonly holds: number;
  /**
   * Attempts that found the lock full. For work that is due once in each period: the periods in
   * which a second instance asked too.
   */
  readonly contended: number;
  readonly faults: number;
}

/** Undefined for an ordinary lock with one holder. */
export const describeKeptPromise = (
  { permits, readWrite, oncePer }: Contract,
  { holds, contended, faults }: Counts,
): string[] | undefined => {
  const keptOut = `${plural(contended, 'time')} another instance had to wait.`;
  if (permits) {
    return [`${plural(holds, 'hold')}, and never more than ${permits} at once. ${keptOut}`];
  }
  if (readWrite) {
    return [`${plural(holds, 'hold')}, and no writer ever met another holder. ${keptOut}`];
  }
  if (!oncePer) return undefined;
  return [
    `${plural(holds, 'job')}, and none done twice in one ${oncePer.words}. In ${plural(contended, 'period')} a second instance asked too.`,
    ...(faults > 0
      ? [
          'A lock that a fault ends can repeat the work only in the rest of its period. A longer period leaves more time for that.',
        ]
      : []),
  ];
};
