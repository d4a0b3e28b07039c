/** Which keys count as data beside a database, on a model of a request that takes 10 from a key. */

import { describe, expect, it } from 'vitest';
import type { StoredKey } from '../../../../model/table-changes.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import type { KeyRules } from '../../service/rows/compared-data.ts';
import type { Observation, ObservedCall, SerialOrder } from '../../service/rows/observation.ts';
import { Samples } from './samples.ts';
import { answerOn } from './serial-answer.ts';

const KEY = 'wallet:7';
const REQUEST = { name: 'buy', http: { method: 'POST', path: '/' } };
const ORDER: SerialOrder = { pair: [0, 0], calls: [callOf(1), callOf(2)] };

interface Service {
  /** What the setup has stored. */
  readonly initial: number;
  /** The value that a request stores. Undefined if it stores none. */
  readonly next: (stored: number | undefined, earlierCalls: number) => number | undefined | 'fails';
  readonly ttl?: number;
  readonly readsKey?: boolean;
  /** When a request also writes to the database. Default: always. */
  readonly writesRow?: 'with the key' | 'at first' | 'never';
  readonly data?: KeyRules['data'];
}

const observationOf = (service: Service, calls: ObservedCall[], value?: number): Observation => {
  const stored = (number: number): StoredKey => ({
    value: String(number),
    ...(service.ttl && { ttl: service.ttl }),
  });
  const after = value === undefined ? {} : { after: stored(value) };
  return { calls, changes: [], keys: [{ key: KEY, before: stored(service.initial), ...after }] };
};

const play = (service: Service, { calls: planned, evicted }: SerialOrder): Observation[] => {
  const calls: ObservedCall[] = [];
  let value: number | undefined = service.initial;
  const observations = planned.map(({ side }, index) => {
    if (evicted && index === planned.length - 1) value = undefined;
    const next = service.next(value, index);
    const overwrittenKeys = service.readsKey === false ? [] : [KEY];
    const writesBesideData = [{ shape: 'SET', table: undefined, keys: [KEY] }];
    const writesRow = {
      always: true,
      'with the key': next !== undefined,
      'at first': index === 0,
      never: false,
    }[service.writesRow ?? 'always'];
    const call = callOf(side, 'accepted', ...(writesRow ? ['INSERT orders'] : []));
    calls.push(
      next === 'fails' ? callOf(side, 'unknown') : { ...call, overwrittenKeys, writesBesideData },
    );
    if (next !== 'fails') value = next;
    return observationOf(service, [...calls], value);
  });
  return evicted ? observations.slice(-1) : observations;
};

/** Both requests are accepted, and the key has what one of them leaves. */
const verdictOnLostUpdate = (service: Service): string => {
  const options = { requests: [REQUEST] };
  const rules = { data: service.data ?? 'overwritten', ofBackground: [] };
  const samples = new Samples(options, rules, () => 0);
  for (const order of [ORDER, ORDER]) samples.add(order, play(service, order));
  for (const order of samples.referenceOf(ORDER.pair).dueEvictions) {
    samples.add(order, play(service, order));
  }
  const reference = samples.referenceOf(ORDER.pair);
  expect(reference.dueEvictions).toEqual([]);
  const race = observationOf(service, [callOf(1), callOf(2)], service.initial - 10);
  const { result, warnings } = answerOn({
    trial: reference.resultOf(race),
    reference,
    requests: [REQUEST, REQUEST],
    options,
    fault: 'race',
    queues: [],
  });
  return warnings?.[0]?.kind ?? result;
};

const ifThere = (stored?: number) => stored && stored - 10;
const BALANCE: Service = { initial: 100, next: (stored = 0) => stored - 10 };

describe('a lost update of a key beside a database', () => {
  it.each<[string, Partial<Service>]>([
    ['a request computes its value from the stored one', {}],
    ['a missing key counts as just what the setup stores', { initial: 0 }],
    ['a request fails without it', { next: (stored) => (stored ? stored - 10 : 'fails') }],
    ['a request without it stores no order', { next: ifThere, writesRow: 'with the key' }],
    ['a request stores nothing else', { readsKey: false, writesRow: 'never' }],
    ['no database could stand in for it', { next: ifThere, writesRow: 'never' }],
  ])('is a bug if %s', (_, service) => {
    expect(verdictOnLostUpdate({ ...BALANCE, ...service })).toBe('broken');
  });

  it.each<[string, Partial<Service>]>([
    ['it expires', { ttl: 3_600_000 }],
    ['the request does not read it', { readsKey: false }],
    ['only a retry stores nothing else', { readsKey: false, writesRow: 'at first' }],
    ['it is filled from the database', { next: (_, earlierCalls) => 90 - 10 * earlierCalls }],
    ['it is only updated while it is there', { next: ifThere }],
    ['the user ignores a part of --state', { data: 'none' }],
  ])('is a warning if %s', (_, service) => {
    expect(verdictOnLostUpdate({ ...BALANCE, ...service })).toBe('keys');
  });
});
