/**
 * The `milestone` line about a missed recovery. Its numbers are in its text, which also tells it
 * from a scenario's own step with the same name.
 */
import type { Milestone } from '../model/event.ts';
import type { Millis } from '../model/time.ts';

/** The `step` of that line. */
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
  const [found, seen, wanted, within = 0] =
    (step === RECOVERY && what === 'missed' && FORM.exec(detail)) || [];
  return found === undefined
    ? undefined
    : { seen: Number(seen), wanted: Number(wanted), within: Number(within) };
};
