/**
 * Whether something takes longer than before the fault. One slow answer proves nothing, since a
 * busy machine is slow by itself. So we measure until chance is ruled out, with Wald's sequential
 * probability ratio test.
 */
import { type Clock, type Millis, millis } from '../model/time.ts';
import type { Proof } from './fault.ts';

/** A shorter delay could be an ordinary hiccup of the machine. */
export const LEAST_DELAY: Millis = 5;

/** Fewer measurements say too little; more would delay the fault, whose step has been triggered. */
const USUAL_TIMES = 30;
const LEAST_TIMES = 3;
const USUAL_LIMIT: Millis = 500;

/**
 * Odds of 100 to 1 prove the fault. To rule it out takes more, since jitter lets some answers
 * through early.
 */
const YES = Math.log(100);
const NO = -Math.log(100_000);
const LIMIT: Millis = 6_000;

export type Measure = () => Promise<Millis>;

/** Measures without the fault. Must be called just before the injection. */
export const usualTimes = async (clock: Clock, measure: Measure): Promise<readonly Millis[]> => {
  const began = clock.now();
  const times: Millis[] = [];
  while (
    times.length < LEAST_TIMES ||
    (times.length < USUAL_TIMES && millis(clock.now() - began) < USUAL_LIMIT)
  ) {
    times.push(await measure());
  }
  return times;
};

export interface Slowing {
  readonly usual: readonly Millis[];
  /** A measurement of at least this counts as slow. */
  readonly slow: Millis;
  /** The percentage of measurements that are slow under the fault. */
  readonly percent?: number;
}

/**
 * Sums up the log-likelihood ratio of each measurement: under the fault, against no change. The
 * probability of a slow one without the fault is estimated from all measurements so far (rule of
 * succession). Undefined while chance is not ruled out.
 */
export const isSlower = (
  times: readonly Millis[],
  { usual, slow, percent = 97 }: Slowing,
): boolean | undefined => {
  const now = percent / 100;
  let seen = usual.length;
  let late = usual.filter((time) => time >= slow).length;
  let evidence = 0;
  for (const time of times) {
    const before = (late + 1) / (seen + 2);
    evidence += time >= slow ? Math.log(now / before) : Math.log((1 - now) / (1 - before));
    seen += 1;
    if (time >= slow) late += 1;
  }
  return evidence >= YES ? true : evidence <= NO ? false : undefined;
};

const inWords = (times: readonly Millis[]): string =>
  `${Math.min(...times).toFixed(1)} to ${Math.max(...times).toFixed(1)} ms`;

/** Measures until the result is certain, or the limit is reached. `what` is measured, in words. */
export const proveSlower = async (
  clock: Clock,
  what: string,
  slowing: Slowing,
  measure: Measure,
): Promise<Proof> => {
  const began = clock.now();
  const times: Millis[] = [];
  let slower: boolean | undefined;
  while (slower === undefined && (times.length === 0 || millis(clock.now() - began) < LIMIT)) {
    times.push(await measure());
    slower = isSlower(times, slowing);
  }
  const busy = slower !== true && slowing.usual.some((time) => time >= slowing.slow);
  const why = busy ? 'this machine is too busy to tell (try --jobs 1): ' : '';
  return {
    proved: slower === true,
    detail: `${why}${what} took ${inWords(times)}, and ${inWords(slowing.usual)} before the fault`,
  };
};
