import { expect, it } from 'vitest';
import { silenceAfter } from './probed-link.ts';

it.each([
  ['quick', [1, 2, 10], 180],
  ['slow for a moment, which must not make a short fault a long one', [1, 3_000, 2], 1_000],
])('silence is proved by a wait that fits answers that were %s', (_, usual, wait) => {
  expect(silenceAfter(usual)).toBe(wait);
});
