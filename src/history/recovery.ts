/**
 * Writes and parses the text of a missed recovery. After its faults, a run waits for some more
 * grants to show that the lock works again. If they do not come, it records a `milestone` line with
 * a text such as `1 of 3 grants within 5000 ms`. The numbers exist only in that text, and its form
 * also distinguishes the line from a scenario's own step with the same name.
 */

import type { Milestone } from '../model/stored/conductor-lines.ts';
import type { Millis } from '../model/time.ts';

/** The `step` of the lines about the recovery. */
export const RECOVERY = 'recovery';

/** The `step` of the lines about filling a semaphore at the end of a run. */
export const ALL_PERMITS = 'all permits';

/** Too few grants came in time. */
export interface MissedRecovery {
  readonly seen: number;
  readonly wanted: number;
  readonly within: Millis;
}

export const missedInWords = ({ seen, wanted, within }: MissedRecovery): string =>
  `${seen} of ${wanted} grants within ${within} ms`;

const FORM = /^(\d+) of (\d+) grants(?: within (\d+(?:\.\d+)?) ms)?/;

/** Undefined if this line is not about a missed recovery. */
export const missedRecovery = ({ step, what, detail }: Milestone): MissedRecovery | undefined => {
  const match = step === RECOVERY && what === 'missed' && FORM.exec(detail);
  if (!match) return undefined;
  const [, seen, wanted, within = 0] = match;
  return { seen: Number(seen), wanted: Number(wanted), within: Number(within) };
};
