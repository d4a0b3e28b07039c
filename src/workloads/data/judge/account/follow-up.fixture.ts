/** Builds the samples of a request and its follow-ups from what each call replies and writes. */

import { callOf } from '../../learn/facts/observations.fixture.ts';
import type { RowChange } from '../../learn/facts/row-changes.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import type { Result } from '../serial/comparison.ts';
import type { Usual } from './usual-work.ts';

/** A status, and then the rows that the call writes, in their order. */
export type Act = readonly [number, ...RowChange[]];

const outcomeOf = (status: number) => {
  if (status >= 500) return 'unknown';
  return status < 400 ? 'accepted' : 'refused';
};

const callOfAct = ([status, ...rows]: Act): ObservedCall => ({
  ...callOf(1, outcomeOf(status), ...rows.map(({ table }) => `WRITE ${table}`)),
  inShort: String(status),
});

/** A later change of a row replaces an earlier one. */
export const resultOf = (...acts: Act[]): Result => {
  const rows = acts.flatMap(([, ...written]) => written);
  const isLatest = (row: RowChange, index: number): boolean =>
    row.kind === 'new' ||
    index ===
      rows.findLastIndex(({ table, id }) => table === row.table && id['id'] === row.id['id']);
  return { calls: acts.map(callOfAct), changes: rows.filter(isLatest), relations: [] };
};

export interface Service {
  readonly first: Act;
  /** What each follow-up does without a fault. */
  readonly retry: Act;
  readonly new?: Act;
}

/** Each follow-up moves the key `counter` on. */
export const usualOf = (service: Service): Usual => {
  const samplesOf = (act: Act | undefined): Result[] =>
    act ? [{ ...resultOf(service.first, act), movedKeys: ['counter'] }] : [];
  return {
    alone: [resultOf(service.first)],
    retry: samplesOf(service.retry),
    new: samplesOf(service.new),
  };
};
