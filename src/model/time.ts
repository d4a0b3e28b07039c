/**
 * Units of time, and the only code that reads a clock. `Millis` and `Nanos` are plain numbers with
 * a brand, so that the compiler notices when they are mixed up. The events of a run are timed in
 * nanoseconds since its origin, which is a reading of the monotonic clock at its start.
 */

/** A duration in milliseconds. */
export type Millis = number & { readonly unit?: 'ms' };

/** A moment or duration in nanoseconds on the monotonic clock, counted from the run's origin. */
export type Nanos = number & { readonly unit?: 'ns' };

const NANOS_PER_MILLI = 1_000_000;

export const millisToNanos = (duration: Millis): Nanos => duration * NANOS_PER_MILLI;
export const nanosToMillis = (duration: Nanos): Millis => duration / NANOS_PER_MILLI;

/** The clocks of one process. Passed as an argument, so that nothing else reads the time. */
export interface Clock {
  /** Monotonic time since the run's origin. On one host it is the same clock in every process. */
  now(): Nanos;
  /** Wall-clock time since 1970, in milliseconds. May be stepped; never used to order events. */
  wall(): Millis;
  /** The wall clock as a date, for people. */
  date(): Date;
}

/**
 * The monotonic origin of a run, as a decimal string of nanoseconds: it does not fit a double on a
 * host that has long been up.
 */
export type Origin = string;

export const newOrigin = (): Origin => process.hrtime.bigint().toString();

export const clockFrom = (origin: Origin): Clock => {
  const zero = BigInt(origin);
  return {
    now: () => Number(process.hrtime.bigint() - zero),
    wall: () => Date.now(),
    date: () => new Date(),
  };
};

/** A moment since 1970 as ISO 8601 writes it: `2026-03-04T10:15:02.120Z`. */
export const isoDate = (since1970: Millis): string => new Date(since1970).toISOString();

/** A timer with a longer delay fires at once. */
export const LONGEST_TIMER: Millis = 2 ** 31 - 1;
