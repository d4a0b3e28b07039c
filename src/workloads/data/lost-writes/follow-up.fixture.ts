/** Builds the evidence of a trial `lost-write` from what each call replies and writes. */

import type { FollowUp, RequestIdentity } from '../../../model/app-request.ts';
import type { RowChange } from '../facts/row-changes.ts';
import type { Result } from '../serial/comparison.ts';
import type { ObservedCall } from '../serial/observation.ts';
import { callOf } from '../serial/observations.fixture.ts';
import type { KeyFamily } from './forgotten-keys.ts';
import type { FollowUpEvidence } from './surplus.ts';

export const MINUTE = 60_000;
export const DAY = 86_400_000;

/** A status, and then the rows that the call writes, in their order. */
export type Act = readonly [number, ...RowChange[]];

export const familyOf = (name: string, lifetime = Number.POSITIVE_INFINITY): KeyFamily => ({
  name,
  lifetime,
  isCreated: false,
  isRemoved: false,
  isLowered: false,
  keys: [name],
  values: ['1'],
});

const callOfAct = ([status, ...rows]: Act): ObservedCall => ({
  ...callOf(1, status < 400 ? 'accepted' : 'refused', ...rows.map(({ table }) => `WRITE ${table}`)),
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
  /** What each follow-up does without a failover. */
  readonly retry: Act;
  readonly new?: Act;
  readonly afterFailover: Act;
  readonly followUp?: FollowUp;
  readonly identity?: RequestIdentity;
  /** The forgotten key. Each request moves it if it is named `counter`. */
  readonly key?: KeyFamily;
  readonly series?: Result;
}

export const evidenceOf = (service: Service): FollowUpEvidence => {
  const { first, followUp = 'retry', key = familyOf('guard', DAY), series } = service;
  const before = resultOf(first);
  const samplesOf = (act: Act | undefined) =>
    act ? [{ before, after: { ...resultOf(first, act), movedKeys: ['counter'] } }] : [];
  return {
    before,
    after: resultOf(first, service.afterFailover),
    followUp,
    identity: service.identity ?? (service.new && 'job'),
    usual: { alone: [before], retry: samplesOf(service.retry), new: samplesOf(service.new) },
    blamed: [key],
    series,
    isKept: () => true,
    forgottenShapes: [],
  };
};
