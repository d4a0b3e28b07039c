/**
 * Estimates how long the remaining runs of a command will take, for the progress display. Each
 * scenario has a usual duration, which is scaled by this machine's pace: how much slower or faster
 * the finished runs were.
 */
import { median } from '../../model/median.ts';
import { sum } from '../../model/sum.ts';
import type { Millis } from '../../model/time.ts';

/** Times count from any common origin. */
export interface RunTimes {
  readonly usual: Millis;
  /** Whether the run needs the machine to itself. */
  readonly alone: boolean;
  readonly began?: Millis;
  readonly ended?: Millis;
}

/** A run that is overdue still needs a moment. */
const MIN_TIME_LEFT: Millis = 1_000;
const MIN_SAMPLES = 2;

/** Undefined until enough runs have ended to show the pace of the machine. */
export const timeLeft = (runs: readonly RunTimes[], now: Millis): Millis | undefined => {
  const spent = ({ began = now, ended = now }: RunTimes): Millis => ended - began;
  const finished = runs.filter(({ ended }) => ended !== undefined);
  if (finished.length < MIN_SAMPLES) return undefined;
  // Include the usual pace (1) as a sample, so that no single run decides. It may have been
  // retried, or have started cold.
  const pace = median([1, ...finished.map((run) => spent(run) / Math.max(1, run.usual))]);
  const timeLeftOf = (run: RunTimes): Millis =>
    Math.max(MIN_TIME_LEFT, run.usual * pace - spent(run));
  const unfinished = runs.filter(({ ended }) => ended === undefined);
  const parallelRuns = unfinished.filter(({ alone }) => !alone);
  const concurrency = Math.max(
    1,
    parallelRuns.filter(({ began }) => began !== undefined).length,
    averageConcurrency(runs, now, spent),
  );
  // Parallel runs share the time, but cannot end before the longest of them. The runs that need the
  // machine to themselves come on top, one after another.
  const longest = parallelRuns.reduce((most, run) => Math.max(most, timeLeftOf(run)), 0);
  return (
    Math.max(longest, sum(parallelRuns.map(timeLeftOf)) / concurrency) +
    sum(unfinished.filter(({ alone }) => alone).map(timeLeftOf))
  );
};

/** How many runs have been under way at once, on average since the first began. */
const averageConcurrency = (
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
