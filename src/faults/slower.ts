/**
 * Decides whether an injected fault has really made something slower, such as a round trip. One
 * slow measurement proves nothing, since a busy machine is slow by itself. So we take a baseline
 * before the fault, and then measure until chance is ruled out, with Wald's sequential probability
 * ratio test.
 */

import { type Clock, type Millis, nanosToMillis } from '../model/time.ts';
import type { Proof } from './fault.ts';

/**
 * The shortest delay that can be proved. A shorter one could be an ordinary hiccup of the machine.
 */
export const LEAST_DELAY: Millis = 5;

/**
 * The size of the baseline. Fewer measurements say too little, and more would delay the fault,
 * whose step has already been triggered.
 */
const MAX_BASELINE_SAMPLES = 30;
const MIN_BASELINE_SAMPLES = 3;
const BASELINE_LIMIT: Millis = 500;

/**
 * The thresholds for the log-likelihood ratio. Odds of 100 to 1 prove the fault. Ruling it out
 * takes higher odds, since jitter lets some answers through early.
 */
const PROVED_AT = Math.log(100);
const DISPROVED_AT = -Math.log(100_000);
const PROOF_LIMIT: Millis = 6_000;

export type Measure = () => Promise<Millis>;

/** Measures the baseline. Call it just before the injection. */
export const usualTimes = async (clock: Clock, measure: Measure): Promise<readonly Millis[]> => {
  const began = clock.now();
  const times: Millis[] = [];
  while (
    times.length < MIN_BASELINE_SAMPLES ||
    (times.length < MAX_BASELINE_SAMPLES && nanosToMillis(clock.now() - began) < BASELINE_LIMIT)
  ) {
    times.push(await measure());
  }
  return times;
};

/** What the fault is expected to change. */
export interface Slowing {
  /** The baseline. */
  readonly usual: readonly Millis[];
  /** A measurement of at least this counts as slow. */
  readonly slow: Millis;
  /** The percentage of measurements that are slow under the fault. */
  readonly percent?: number;
}

/**
 * Whether these times are slower than the baseline; undefined while chance is not ruled out.
 *
 * For each measurement, it asks how much likelier that is with the fault than without it, and adds
 * up the logarithms of those ratios. The probability of a slow one without the fault is estimated
 * from all measurements so far, by Laplace's rule of succession.
 */
export const isSlower = (
  times: readonly Millis[],
  { usual, slow, percent = 97 }: Slowing,
): boolean | undefined => {
  const chanceWithFault = percent / 100;
  let count = usual.length;
  let slowCount = usual.filter((time) => time >= slow).length;
  let evidence = 0;
  for (const time of times) {
    const chanceWithoutFault = (slowCount + 1) / (count + 2);
    evidence +=
      time >= slow
        ? Math.log(chanceWithFault / chanceWithoutFault)
        : Math.log((1 - chanceWithFault) / (1 - chanceWithoutFault));
    count += 1;
    if (time >= slow) slowCount += 1;
  }
  if (evidence >= PROVED_AT) return true;
  return evidence <= DISPROVED_AT ? false : undefined;
};

const inWords = (times: readonly Millis[]): string =>
  `${Math.min(...times).toFixed(1)} to ${Math.max(...times).toFixed(1)} ms`;

/**
 * Measures until the result is certain, or the time limit is reached. `what` names the measurement
 * in the proof.
 */
export const proveSlower = async (
  clock: Clock,
  what: string,
  slowing: Slowing,
  measure: Measure,
): Promise<Proof> => {
  const began = clock.now();
  const times: Millis[] = [];
  let slower: boolean | undefined;
  while (
    slower === undefined &&
    (times.length === 0 || nanosToMillis(clock.now() - began) < PROOF_LIMIT)
  ) {
    times.push(await measure());
    slower = isSlower(times, slowing);
  }
  const busy = slower !== true && slowing.usual.some((time) => time >= slowing.slow);
  const why = busy ? 'this machine is too busy to tell: ' : '';
  return {
    proved: slower === true,
    detail: `${why}${what} took ${inWords(times)}, and ${inWords(slowing.usual)} before the fault`,
  };
};
