/**
 * Statistics for a scenario that was repeated with `--trials`: how often the lock was violated. If
 * it never was, this gives an upper bound for the true rate, because 20 clean runs do not prove
 * that the rate is zero.
 */
import type { RunResult } from '../../model/verdict.ts';

const SIGNIFICANCE = 0.05;

export interface ViolationRate {
  readonly violated: number;
  /** Trials that proved something: neither inconclusive nor unknown. */
  readonly counted: number;
  /**
   * Only if no trial was violated: an upper bound (0 to 1) for the rate of violations, with 95 %
   * confidence. It is the rate at which `counted` clean runs would have a chance of 5 % (Clopper
   * and Pearson, one-sided; about 3 / n for a large n).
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
  if (counted === 0) return 'no repetition counted';
  const rate = `violated ${violated} of ${counted}`;
  return below === undefined
    ? rate
    : `${rate}: a rate below ${percent(below)}, with 95 % confidence`;
};

const decimalsFor = (share: number): number => {
  if (share < 0.01) return 2;
  return share < 0.1 ? 1 : 0;
};

/** Rounded up, so that the bound stays true. */
const percent = (share: number): string => {
  const digits = decimalsFor(share);
  return `${(Math.ceil(share * 100 * 10 ** digits - 1e-9) / 10 ** digits).toFixed(digits)} %`;
};
