/**
 * Proves that a fault has stepped a clock, by measuring how far it is ahead of a reference clock. A
 * reading takes time, so the clock is read between two readings of the reference. That gives a
 * range for its lead, such as 2,998 to 3,004 ms, which must contain the expected lead.
 */

import { until } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import type { ClockReading } from '../servers/server.ts';
import type { Proof } from './fault.ts';

/** The smallest step that can be proved. A smaller one could hide in the width of the range. */
export const LEAST_STEP: Millis = 100;

/**
 * A measurement may take a quarter of the step, within these bounds. A slower one leaves the range
 * too wide, and is repeated.
 */
const MIN_READING_LIMIT: Millis = 40;
const MAX_READING_LIMIT: Millis = 500;
const RETRY_LIMIT: Millis = 5_000;
/** Some clocks are read in whole milliseconds. */
const ROUNDING: Millis = 2;

interface ClockComparison {
  readonly label: string;
  readonly clock: () => Promise<ClockReading>;
  /** An unstepped clock of the same machine. Only the steps in force make the two differ. */
  readonly reference: () => Promise<ClockReading>;
  /** The sum of the steps in force. */
  readonly expected: Millis;
  /** The step to prove. */
  readonly by: Millis;
}

export interface LeadProof extends Proof {
  /** Steps are in force, and the clock was measured to agree with the reference all the same. */
  readonly isUnmoved: boolean;
}

/** @throws TooLateError if no measurement is quick enough */
export const proveLead = async ({
  label,
  clock,
  reference,
  expected,
  by,
}: ClockComparison): Promise<LeadProof> => {
  const readingLimit = Math.max(MIN_READING_LIMIT, Math.min(MAX_READING_LIMIT, Math.abs(by) / 4));
  // Each reading is itself a range, `from` to `to`, since some clocks have a coarse resolution.
  const { minLead, maxLead } = await until(RETRY_LIMIT, `a quick reading of ${label}`, async () => {
    const before = await reference();
    const reading = await clock();
    const after = await reference();
    return after.to - before.from > readingLimit
      ? undefined
      : { minLead: reading.from - after.to, maxLead: reading.to - before.from };
  });
  const isNarrowerThanStep = maxLead - minLead < Math.abs(by);
  const mayLeadBy = (lead: Millis): boolean =>
    minLead - ROUNDING <= lead && lead <= maxLead + ROUNDING;
  return {
    proved: isNarrowerThanStep && mayLeadBy(expected),
    isUnmoved: mayLeadBy(0) && !mayLeadBy(expected),
    detail: `${label} is ${minLead.toFixed(0)} to ${maxLead.toFixed(0)} ms off`,
  };
};
