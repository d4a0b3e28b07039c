/**
 * Moments and spans of time in a recorded run, and how much of a span lies within a window. Times
 * are nanoseconds since the start of the run.
 */

import type { Nanos } from '../model/time.ts';

/** The time of something that has not happened. */
export const NEVER: Nanos = Number.POSITIVE_INFINITY;

/** A line of the history, and its time. */
export interface Moment {
  readonly at: Nanos;
  readonly line: number;
}

export interface TimeSpan {
  readonly from: Nanos;
  readonly to: Nanos;
}

export const lengthWithin = (span: TimeSpan, from: Nanos, to: Nanos): Nanos =>
  Math.max(0, Math.min(span.to, to) - Math.max(span.from, from));

export const longestWithin = (spans: readonly TimeSpan[], from: Nanos, to: Nanos): Nanos =>
  spans.reduce((longest, span) => Math.max(longest, lengthWithin(span, from, to)), 0);
