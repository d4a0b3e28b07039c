/** Turns the gauges of the work into the stored count, and says which promise that breaks. */

import { type Delivery, forbidsLoss, forbidsRepeat } from '../../../model/delivery.ts';
import { type CountedWork, countInWords, type FalseInvariant } from '../../../model/work-count.ts';
import type { Gauge } from './gauges.ts';
import { countedWorkOf, deviationOfGauge, type Reading } from './measures.ts';
import type { Shortfall } from './shortfall.ts';

export interface CountFacts {
  readonly shortfall: Shortfall | undefined;
  readonly overlapping: number;
  readonly retried: number;
  /** The tables of `--count`. */
  readonly named: readonly string[] | undefined;
  readonly delivery: Delivery | undefined;
}

const brokenPromiseOf = (
  gauges: readonly Gauge[],
  reading: Reading,
  { shortfall, named, delivery }: CountFacts,
): FalseInvariant | undefined => {
  const outputOf = (some: readonly Gauge[]): string => countInWords(countedWorkOf(some, reading));
  const off = gauges.filter((gauge) => deviationOfGauge(gauge, reading) !== 0);
  if (named && off.length > 0) {
    return { invariant: `--count ${named.join()}`, output: outputOf(off), source: 'count' };
  }
  const isForbidden = (gauge: Gauge): boolean =>
    deviationOfGauge(gauge, reading) < 0 ? forbidsLoss(delivery) : forbidsRepeat(delivery);
  const calls = off.filter((gauge) => gauge.kind === 'calls' && isForbidden(gauge));
  if (calls.length > 0) {
    return { invariant: `--delivery ${delivery}`, output: outputOf(calls), isDelivery: true };
  }
  if (shortfall !== 'dropped') return undefined;
  return { invariant: 'confirmed work is stored', output: outputOf(off), source: 'confirmation' };
};

/** @param gauges there is at least one */
export const verdictOn = (gauges: readonly Gauge[], reading: Reading, facts: CountFacts) => {
  const { shortfall, overlapping, retried, named } = facts;
  const work: CountedWork = {
    ...countedWorkOf(gauges, reading),
    // No race explains work that was never written.
    ...(overlapping > 0 && shortfall !== 'dropped' && { overlapping }),
    ...(retried > 0 && { retried }),
    ...(shortfall === 'not-done' && { isPartlyStored: true }),
    ...(named && { isNamed: true }),
  };
  return { work, brokenPromise: brokenPromiseOf(gauges, reading, facts) };
};
