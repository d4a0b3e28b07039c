/** How often the lock was violated, and an upper bound for that rate if it never was. */
import type { RunResult } from '../../model/verdict.ts';

const SIGNIFICANCE = 0.05;

export interface ViolationRate {
  readonly violated: number;
  /** Trials that proved something: neither inconclusive nor unknown. */
  readonly counted: number;
  /**
   * Where none was violated, the share of runs that are violated is below this, from 0 to 1, with a
   * confidence of 95 %: the rate at which `counted` runs without a violation have a chance of 5 %
   * (Clopper and Pearson, one-sided; near 3 / n for a large n).
   */
  readonly below?: number;
}

export const violationRateOf = (runs: readonly RunResult[]): ViolationRate => {
  const counted = runs.filter(
    ({ verdict }) => verdict !== 'inconclusive' && verdict !== 'unknown',
  ).length;
  const violated = runs.filter(({ verdict }) => verdict === 'violated').length;
  return {
    violated,
    counted,
    ...(violated === 0 && counted > 0 && { below: 1 - SIGNIFICANCE ** (1 / counted) }),
  };
};

/** `violated 2 of 20`, `violated 0 of 20: a rate below 14 %, with 95 % confidence`. */
export const rateInWords = ({ violated, counted, below }: ViolationRate): string => {
  if (counted === 0) return 'no trial counted';
  const rate = `violated ${violated} of ${counted}`;
  return below === undefined
    ? rate
    : `${rate}: a rate below ${percent(below)}, with 95 % confidence`;
};

/** Rounded up, so that the bound stays true. */
const percent = (share: number): string => {
  const digits = share < 0.01 ? 2 : share < 0.1 ? 1 : 0;
  return `${(Math.ceil(share * 100 * 10 ** digits - 1e-9) / 10 ** digits).toFixed(digits)} %`;
};
