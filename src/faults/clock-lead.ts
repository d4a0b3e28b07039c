/**
 * How far one clock is ahead of another. The result is a range: a reading takes time, and the clock
 * may have been read at any moment of it.
 */
import { until } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import type { ClockReading } from '../servers/server.ts';
import type { Proof } from './fault.ts';

/** A smaller step could be hidden by the width of that range. */
export const LEAST_STEP: Millis = 100;

/** A slower reading leaves the range too wide for a small step. It is then repeated. */
const QUICK: Millis = 40;
const QUICK_ENOUGH: Millis = 500;
const LIMIT: Millis = 5_000;
/** Some clocks are read in whole milliseconds. */
const ROUNDING: Millis = 2;

interface ClockComparison {
  /** The clock in words. */
  readonly label: string;
  readonly clock: () => Promise<ClockReading>;
  /** An unstepped clock of the same machine. Only the steps in force make the two differ. */
  readonly reference: () => Promise<ClockReading>;
  /** The sum of the steps in force. */
  readonly expected: Millis;
  /** The step to prove. */
  readonly by: Millis;
}

/** @throws TooLateError where no reading is quick enough. */
export const proveLead = async ({
  label,
  clock,
  reference,
  expected,
  by,
}: ClockComparison): Promise<Proof> => {
  const longest = Math.max(QUICK, Math.min(QUICK_ENOUGH, Math.abs(by) / 4));
  const { least, most } = await until(LIMIT, `a quick reading of ${label}`, async () => {
    const before = await reference();
    const there = await clock();
    const after = await reference();
    return after.to - before.from > longest
      ? undefined
      : { least: there.from - after.to, most: there.to - before.from };
  });
  return {
    proved:
      most - least < Math.abs(by) && least - ROUNDING <= expected && expected <= most + ROUNDING,
    detail: `${label} is ${least.toFixed(0)} to ${most.toFixed(0)} ms off`,
  };
};
