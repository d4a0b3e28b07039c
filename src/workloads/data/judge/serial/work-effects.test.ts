import { expect, it } from 'vitest';
import type { WorkCall } from '../../../../testbed/work-address/call-ledger.ts';
import { effectsAmong } from '../../service/rows/work-calls.ts';
import { precautionIn, surplusIn } from './work-effects.ts';

const call = (route: string, details: Partial<WorkCall> = {}): WorkCall => ({
  route,
  isEffect: !route.startsWith('GET '),
  instance: 'c1',
  at: 0,
  subject: route,
  idempotencyKey: undefined,
  ...details,
});
const charge = (details?: Partial<WorkCall>) => call('POST /charges', details);

it('counts the calls with one idempotency key once, and no read', () => {
  const calls = [
    call('GET /rates'),
    charge({ idempotencyKey: 'a' }),
    charge({ idempotencyKey: 'a' }),
    charge({ idempotencyKey: 'b' }),
    charge(),
    charge(),
  ];
  expect(effectsAmong(calls).map(({ idempotencyKey }) => idempotencyKey)).toEqual([
    'a',
    'b',
    undefined,
    undefined,
  ]);
});

it.each<[string, WorkCall[], WorkCall[], [number, number] | undefined]>([
  ['a second charge of one order', [charge(), charge()], [charge()], [2, 1]],
  ['two deposits', [charge(), charge()], [charge(), charge()], undefined],
  ['three charges for two deposits', [charge(), charge(), charge()], [charge(), charge()], [3, 2]],
  [
    'a fresh idempotency key for each try',
    [charge({ idempotencyKey: 'a' }), charge({ idempotencyKey: 'b' })],
    [charge({ idempotencyKey: 'c' })],
    [2, 1],
  ],
  [
    'two orders whose ids differ from those of the sample',
    [charge({ subject: '3' }), charge({ subject: '4' })],
    [charge({ subject: '1' }), charge({ subject: '2' })],
    undefined,
  ],
  [
    'one of two orders that is charged twice, and the other not at all',
    [charge({ subject: '3' }), charge({ subject: '3' })],
    [charge({ subject: '1' }), charge({ subject: '2' })],
    [2, 1],
  ],
  ['more reads', [call('GET /rates'), call('GET /rates')], [call('GET /rates')], undefined],
  ['alerts that only a fault causes', [call('POST /alerts'), call('POST /alerts')], [], undefined],
])('compares %s with the serial order', (_, calls, sample, counts) => {
  const surplus = surplusIn(calls, [sample]);
  expect(surplus && [surplus.effects.length, surplus.inTurn]).toEqual(counts);
});

it.each<[string, WorkCall, WorkCall[], string | undefined]>([
  ['a search for the charge', call('GET /charges/search'), [charge()], 'lookup'],
  ['a refund', call('POST /refunds'), [charge()], 'undoing'],
  ['a read of something else', call('GET /rates'), [charge()], undefined],
  ["another instance's read", call('GET /charges', { instance: 'c2' }), [charge()], undefined],
  [
    'the usual check of a result',
    call('GET /charges/{id}'),
    [charge(), call('GET /charges/{id}')],
    undefined,
  ],
])('weighs %s between two charges', (_, between, sample, kind) => {
  const calls = [charge(), between, charge()];
  const surplus = surplusIn(calls, [sample]);
  expect(surplus).toBeDefined();
  expect(surplus && precautionIn(surplus, calls, [sample])?.kind).toBe(kind);
});
