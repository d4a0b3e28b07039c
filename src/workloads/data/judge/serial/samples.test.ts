import { expect, it } from 'vitest';
import type { Pair } from '../../../../model/app-request.ts';
import type { TableRow } from '../../../../model/table-changes.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import type { Observation, ObservedCall } from '../../service/rows/observation.ts';
import { THE_REPLIES } from './reference.ts';
import { Samples } from './samples.ts';

const HTTP: Pair = [0, 0];
const COMMAND: Pair = [1, 1];
const OLD = { id: '1', code: 'a', seen: '2020-01-01 00:00:00' };
const CALLS = [callOf(1), callOf(2)];

const newSamples = (): Samples =>
  new Samples(
    {
      requests: [
        { name: 'pay', http: { method: 'POST', path: '/' } },
        { name: 'import', command: './import' },
      ],
    },
    { data: 'overwritten', ofBackground: [] },
    () => Date.UTC(2030, 0, 1),
  );

const observed = (values: TableRow, calls: ObservedCall[] = CALLS): Observation => ({
  calls,
  changes: [{ table: 'users', key: ['id'], removed: [OLD], added: [{ ...OLD, ...values }] }],
});

it('compares a column for one pair although it is random for another', () => {
  const samples = newSamples();
  samples.add({ pair: HTTP, calls: CALLS }, [observed({ code: 'x' }), observed({ code: 'y' })]);
  samples.add({ pair: COMMAND, calls: CALLS }, [observed({ code: 'b' }), observed({ code: 'b' })]);
  expect([HTTP, COMMAND].map((pair) => samples.referenceOf(pair).varying)).toEqual([
    ['users.code'],
    [],
  ]);
});

it.each([
  ['the order of the calls', CALLS.toReversed()],
  ['whether they meet in one instance', CALLS.map((call) => ({ ...call, instance: 'c1' }))],
])('still compares a column that depends on %s', (_, calls) => {
  const samples = newSamples();
  samples.add({ pair: HTTP, calls: CALLS }, [observed({ code: 'x' })]);
  samples.add({ pair: HTTP, calls }, [observed({ code: 'y' }, calls)]);
  expect(samples.referenceOf(HTTP)).toMatchObject({ varying: [], irregularities: [] });
});

it('takes the instances for alike for an HTTP request, but not for a command', () => {
  const samples = newSamples();
  const swapped = CALLS.map((call) => ({ ...call, instance: `c${3 - call.side}` }));
  const counts = [HTTP, COMMAND].map((pair) => {
    samples.add({ pair, calls: CALLS }, [observed({})]);
    return samples.countOf({ pair, calls: swapped });
  });
  expect(counts).toEqual([1, 0]);
});

it('counts the samples that disagree with the majority, also after it was asked before', () => {
  const samples = newSamples();
  const order = { pair: HTTP, calls: CALLS };
  samples.add(order, [observed({}, [callOf(1), callOf(2, 'refused')])]);
  expect(samples.referenceOf(HTTP).irregularities).toEqual([]);
  samples.add(order, [observed({}), observed({})]);
  expect(samples.referenceOf(HTTP).irregularities).toEqual([
    { what: THE_REPLIES, order, oddSamples: 1 },
  ]);
});

it('sees no change in a row of which a trial has only renewed the time', () => {
  const { resultOf } = newSamples().referenceOf(HTTP);
  const seen = '2030-01-01 00:00:05';
  expect(resultOf(observed({ seen })).changes).toEqual([]);
  expect(resultOf(observed({ seen, code: 'b' })).changes[0]?.values).toEqual({ code: 'b' });
});

it.each([
  ['a periodic task', [], []],
  ['the request', [{ shape: 'UPDATE users', table: 'users' }], ['users']],
])('knows whether a summary that %s writes puts the samples in doubt', (_, writes, irregular) => {
  const samples = newSamples();
  const calls = CALLS.map((call) => ({ ...call, writes }));
  const summaries = [observed({ code: 'x' }, calls), observed({ code: 'y' }, calls)];
  samples.add({ pair: HTTP, calls }, [...summaries, { calls, changes: [] }]);
  expect(samples.referenceOf(HTTP).irregularities.map(({ what }) => what)).toEqual(irregular);
});
