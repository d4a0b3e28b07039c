import { expect, it } from 'vitest';
import { backgroundOf, withoutBackground } from './background.ts';
import { recorded, redis } from './exchanges.fixture.ts';

const CALL = { from: 10, returnedAt: 20, settledAt: 50 };

const keysOfCall = (times: Record<string, number[]>): unknown[] => {
  const queries = Object.entries(times).flatMap(([key, all]) =>
    recorded(...all.map((at) => redis('SET', key, { at }))),
  );
  const sinceCall = queries.filter(({ at }) => at >= CALL.from);
  return withoutBackground(sinceCall, backgroundOf(queries, CALL)).flatMap(({ keys }) => keys);
};

it("keeps a call's write beside a heartbeat with the same command", () => {
  expect(keysOfCall({ stock: [12], 'alive:4711': [13, 60], 'alive:9c0ffee1-77': [61] })).toEqual([
    'stock',
  ]);
});

it('knows a slow heartbeat by its first beat', () => {
  expect(keysOfCall({ 'alive:1': [2, 40], 'alive:2': [3, 41] })).toEqual([]);
});

it('keeps work that follows the reply, even if the instances did the same at their start', () => {
  expect(keysOfCall({ 'job:1': [30], 'job:2': [31], cache: [1, 2, 32], mail: [70] })).toEqual([
    'job:1',
    'job:2',
    'cache',
    'mail',
  ]);
});
