import { expect, it } from 'vitest';
import type { Verdict } from '../../model/verdict.ts';
import { result } from '../result.fixture.ts';
import { rateInWords, violationRateOf } from './violation-rate.ts';

const runs = (...verdicts: Verdict[]) => verdicts.map((verdict) => result({ verdict }));
const held = (count: number) => runs(...Array.from({ length: count }, () => 'holds' as const));

it('counts violations among the repetitions that proved something', () => {
  const rate = violationRateOf(
    runs('violated', 'holds', 'unavailable', 'inconclusive', 'unknown', 'violated'),
  );
  expect(rate).toEqual({ violated: 2, counted: 4 });
  expect(rateInWords(rate)).toBe('violated 2 of 4');
});

it.each([
  [1, 0.95, '95 %'],
  [10, 0.2589, '26 %'],
  [20, 0.1391, '14 %'],
  [100, 0.0295, '3.0 %'],
  [1_000, 0.00299, '0.30 %'],
])('of %i without a violation, bounds the rate', (count, below, words) => {
  const rate = violationRateOf(held(count));
  expect(rate.below).toBeCloseTo(below, 4);
  // At the bound, so many runs without a violation have a chance of one in twenty.
  expect((1 - (rate.below ?? 0)) ** count).toBeCloseTo(0.05);
  expect(rateInWords(rate)).toBe(
    `violated 0 of ${count}: a rate below ${words}, with 95 % confidence`,
  );
});

it('bounds nothing where no repetition counted', () => {
  expect(rateInWords(violationRateOf(runs('inconclusive')))).toBe('no repetition counted');
});
