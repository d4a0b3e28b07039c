import { describe, expect, it } from 'vitest';
import { callOf, changedRow, newRow } from '../../learn/facts/observations.fixture.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import { type ClientOf, type Mismatch, mayBeStray, mismatchOf, type Result } from './comparison.ts';
import { unfinishedWriterOf } from './unfinished-calls.ts';

const bySide: ClientOf = ({ side }) => `${side}`;
const WRITES = ['UPDATE shop', 'INSERT orders'];
const FIRST = callOf(1, 'accepted', ...WRITES);
const SECOND = callOf(2, 'accepted', ...WRITES);

/** So many units have left the stock, and there are so many orders. */
const sold = (units: number, orders: number, ...calls: ObservedCall[]): Result => ({
  calls,
  relations: [],
  changes: [
    ...(units > 0 ? [changedRow('shop', '1', { stock: `${10 - units}` })] : []),
    ...Array.from({ length: orders }, () => newRow('orders', {})),
  ],
});
const SAMPLES = [sold(1, 1, FIRST), sold(1, 1, SECOND), sold(2, 2, FIRST, SECOND)];

it.each([
  ['accepted', 'accepted', [2]],
  ['accepted', 'refused', [1]],
  ['accepted', 'unknown', [1, 2]],
  ['refused', 'refused', [0]],
  ['refused', 'unknown', [0, 1]],
  ['unknown', 'unknown', [0, 1, 2]],
] as const)('lets calls that were %s and %s have %j effects', (first, second, effects) => {
  const isExplained = (count: number): boolean =>
    !mismatchOf(sold(count, count, callOf(1, first), callOf(2, second)), SAMPLES, bySide);
  expect([0, 1, 2, 3].filter(isExplained)).toEqual(effects);
});

it('lets a retry act twice, but not a request that was sent once', () => {
  const samples = [...SAMPLES, sold(2, 2, FIRST, FIRST)];
  const failed = callOf(1, 'unknown');
  expect(mismatchOf(sold(2, 2, failed, FIRST), samples, bySide)).toBeUndefined();
  expect(mismatchOf(sold(2, 2, failed), samples, bySide)).toBeDefined();
});

it("does not take one side's effect for the other's", () => {
  const trial = sold(1, 1, callOf(1, 'refused'), SECOND);
  expect(mismatchOf(trial, [sold(1, 1, FIRST), sold(0, 1, SECOND)], bySide)?.tables).toEqual([
    'shop',
  ]);
});

it('compares a lost update with an order that has the same replies', () => {
  expect(mismatchOf(sold(1, 1, FIRST, SECOND), SAMPLES, bySide)).toMatchObject({
    nearest: SAMPLES[2],
    tables: ['shop', 'orders'],
    hasOtherReplies: false,
  });
});

it('compares one acceptance too many with a complete order', () => {
  const complete = sold(1, 1, FIRST, callOf(2, 'refused'));
  expect(
    mismatchOf(sold(1, 1, FIRST, SECOND), [sold(1, 1, FIRST), complete], bySide),
  ).toMatchObject({
    nearest: complete,
    tables: [],
    hasOtherReplies: true,
  });
});

describe('a difference after a fault', () => {
  const mismatchIn = (trial: Result) => mismatchOf(trial, SAMPLES, bySide) as Mismatch;

  it.each([
    ['was refused after a write to that table', callOf(2, 'refused', 'INSERT orders'), true],
    ['has failed halfway', callOf(2, 'unknown', 'INSERT orders'), true],
    ['has failed after a write to unknown tables', callOf(2, 'unknown', 'CALL'), true],
    ['has failed without a write', callOf(2, 'unknown'), false],
    ['was refused after a write elsewhere', callOf(2, 'refused', 'INSERT audit'), false],
    ['has failed after all its writes', callOf(2, 'unknown', ...WRITES), false],
    ['has failed after making them twice', callOf(2, 'unknown', ...WRITES, ...WRITES), false],
    ['was accepted after half of them', callOf(2, 'accepted', 'INSERT orders'), false],
  ])('is judged rightly beside a call that %s', (_, call, isExcused) => {
    const trial = sold(1, 2, FIRST, call);
    expect(unfinishedWriterOf(mismatchIn(trial), SAMPLES, bySide)).toBe(
      isExcused ? call : undefined,
    );
  });

  it('is a bug if two accepted calls have made it, whatever a refused try has logged', () => {
    const refused = callOf(2, 'refused', 'INSERT audit');
    const excuseOf = (units: number, other = SECOND) => {
      const { calls, changes } = sold(units, 2, FIRST, refused, other);
      const trial = { calls, relations: [], changes: [...changes, newRow('audit', {})] };
      return unfinishedWriterOf(mismatchIn(trial), SAMPLES, bySide);
    };
    expect(excuseOf(1)).toBeUndefined();
    expect(excuseOf(2)).toBe(refused);
    expect(excuseOf(1, { ...SECOND, reads: ['audit'] })).toBe(refused);
  });

  it('is only a warning if it is the row that a failed call has not got to', () => {
    const failed = callOf(1, 'unknown', 'UPDATE shop');
    const trial = sold(2, 1, failed, SECOND);
    // Coming second, this request makes only the write that the failed call has made.
    const samples = [...SAMPLES, sold(2, 2, SECOND, callOf(1, 'accepted', 'UPDATE shop'))];
    expect(unfinishedWriterOf(mismatchIn(trial), samples, bySide)).toBe(failed);
  });

  it('may come from a rare job only if its table has had an unusual write', () => {
    const isStray = (trial: Result): boolean => mayBeStray(mismatchIn(trial), SAMPLES);
    const withCleanup = callOf(2, 'accepted', ...WRITES, 'DELETE orders');
    expect(isStray(sold(2, 1, FIRST, withCleanup))).toBe(true);
    expect(isStray(sold(2, 1, FIRST, SECOND))).toBe(false);
    expect(isStray(sold(1, 1, FIRST, withCleanup))).toBe(false);
  });
});
