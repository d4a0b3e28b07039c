/**
 * Estimates how long the remaining runs of a command take, from their usual times and the pace so
 * far.
 */
import type { Millis } from '../../model/time.ts';

/** Times count from any common origin. */
export interface RunTimes {
  readonly usual: Millis;
  /** No other run goes on beside it. */
  readonly alone: boolean;
  readonly began?: Millis;
  readonly ended?: Millis;
}

/** A run that is overdue still needs a moment. */
const LEAST_LEFT: Millis = 1_000;
const LEAST_SAMPLES = 2;

const sum = (values: readonly number[]): number =>
  values.reduce((total, value) => total + value, 0);

const median = (values: readonly number[]): number => {
  const sorted = values.toSorted((one, other) => one - other);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
};

/** Undefined until enough runs have ended to show the pace of the machine. */
export const timeLeft = (runs: readonly RunTimes[], now: Millis): Millis | undefined => {
  const spent = ({ began = now, ended = now }: RunTimes): Millis => ended - began;
  const finished = runs.filter(({ ended }) => ended !== undefined);
  if (finished.length < LEAST_SAMPLES) return undefined;
  // The usual pace has a vote too, so that one run, which may have been repeated or have started
  // cold, never decides.
  const pace = median([1, ...finished.map((run) => spent(run) / Math.max(1, run.usual))]);
  const leftOf = (run: RunTimes): Millis => Math.max(LEAST_LEFT, run.usual * pace - spent(run));
  const open = runs.filter(({ ended }) => ended === undefined);
  const shared = open.filter(({ alone }) => !alone);
  const atOnce = Math.max(
    1,
    shared.filter(({ began }) => began !== undefined).length,
    averageAtOnce(runs, now, spent),
  );
  const longest = shared.reduce((most, run) => Math.max(most, leftOf(run)), 0);
  return (
    Math.max(longest, sum(shared.map(leftOf)) / atOnce) +
    sum(open.filter(({ alone }) => alone).map(leftOf))
  );
};

const averageAtOnce = (
  runs: readonly RunTimes[],
  now: Millis,
  spent: (run: RunTimes) => Millis,
): number => {
  const first = runs.reduce((earliest, { began = now }) => Math.min(earliest, began), now);
  return sum(runs.map(spent)) / Math.max(1, now - first);
};

/** `7 s`, `45 s`, `3 min`, `1 h 20 min`: rounded up, and no more precise than an estimate is. */
export const roughly = (time: Millis): string => {
  const precision = time <= 15_000 ? 1 : 5;
  const seconds = Math.max(1, Math.ceil(time / 1_000 / precision) * precision);
  if (seconds <= 90) return `${seconds} s`;
  const minutes = Math.ceil(seconds / 60);
  return minutes < 60
    ? `${minutes} min`
    : `${Math.floor(minutes / 60)} h${minutes % 60 === 0 ? '' : ` ${minutes % 60} min`}`;
};
