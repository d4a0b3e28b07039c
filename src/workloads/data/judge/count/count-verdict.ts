/** Turns the gauges of the work into the stored count, and says which promise that breaks. */

import { type Delivery, forbidsLoss, forbidsRepeat } from '../../../../model/delivery.ts';
import type { FalseInvariant } from '../../../../model/stored/recovery-lines.ts';
import type { CountedWork } from '../../../../model/stored/work-count.ts';
import { countInWords } from '../../../../model/work-count.ts';
import type { Count } from './count-work.ts';
import { type Counted, countedWorkOf, isOff } from './measures.ts';
import type { Shortfall } from './shortfall.ts';

export interface CountFacts {
  readonly shortfall: Shortfall | undefined;
  /** How many requests began while another was still open. */
  readonly overlapping: number;
  /** How many confirmed requests are retries of failed ones. */
  readonly retried: number;
  /** The tables of `--count`. */
  readonly named: readonly string[] | undefined;
  readonly delivery: Delivery | undefined;
}

const brokenPromiseOf = (
  { work, reading }: Count,
  { shortfall, named, delivery }: CountFacts,
): FalseInvariant | undefined => {
  const outputOf = (some: readonly Counted[]): string =>
    countInWords(countedWorkOf(some, reading.requests));
  const off = work.filter(isOff);
  if (named && off.length > 0) {
    return { invariant: `--count ${named.join()}`, output: outputOf(off), source: 'count' };
  }
  const isForbidden = ({ missing }: Counted): boolean =>
    missing > 0 ? forbidsLoss(delivery) : forbidsRepeat(delivery);
  const calls = off.filter((gauge) => gauge.kind === 'calls' && isForbidden(gauge));
  if (calls.length > 0) {
    return { invariant: `--delivery ${delivery}`, output: outputOf(calls), isDelivery: true };
  }
  if (shortfall !== 'dropped') return undefined;
  return { invariant: 'confirmed work is stored', output: outputOf(off), source: 'confirmation' };
};

/** @param count it has some work */
export const verdictOn = (count: Count, facts: CountFacts) => {
  const { shortfall, overlapping, retried, named, delivery } = facts;
  const mayRepeatCalls = delivery !== undefined && !forbidsRepeat(delivery);
  const counts = count.work.map((counted) =>
    counted.kind === 'calls' && mayRepeatCalls ? { ...counted, repeated: 0 } : counted,
  );
  const work: CountedWork = {
    ...countedWorkOf(counts, count.reading.requests),
    // No race explains work that was never written.
    ...(overlapping > 0 && shortfall !== 'dropped' && { overlapping }),
    ...(retried > 0 && { retried }),
    ...(shortfall === 'not-done' && { isPartlyStored: true }),
    ...(named && { isNamed: true }),
  };
  return { work, brokenPromise: brokenPromiseOf(count, facts) };
};
