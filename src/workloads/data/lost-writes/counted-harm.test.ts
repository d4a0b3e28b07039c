import { expect, it } from 'vitest';
import { countedHarmIn } from './counted-harm.ts';
import type { Harm } from './harm.ts';

const late = { shortfall: { kind: 'late', tables: ['receipts'], waited: 65_000 } } as const;
const repeated = { kind: 'repeated', tables: ['receipts'] } as const;

it.for<[Partial<Harm>, string[] | undefined, string | undefined]>([
  [late, undefined, undefined],
  [late, ['orders'], undefined],
  [late, ['Receipts'], 'shortfall'],
  [late, ['public.Receipts'], 'shortfall'],
  [late, ['archive.receipts'], undefined],
  [{ surplus: { ...repeated, doubt: 'no-new-request' } }, ['receipts'], 'surplus'],
  [{ surplus: { ...repeated, doubt: 'throttle' } }, ['receipts'], undefined],
])('judges %j with --count %j', ([harm, counted, broken]) => {
  const whole = { shortfall: undefined, surplus: undefined, ...harm };
  const tables = ['orders', 'receipts', 'archive.receipts'];
  expect(countedHarmIn(whole, counted && { names: counted, tables })).toBe(broken);
});
