import { expect, it } from 'vitest';
import { fallsDueSoon } from './due-times.ts';

const NOW = Date.parse('2026-05-01T12:00:00Z');
const SOON = NOW + 600_000;

it.each([
  ['a timestamp', '{"eta": "2026-05-01T12:10:00"}', true],
  ['seconds', `{"job":${SOON / 1_000}.5}`, true],
  ['milliseconds', `{"job":${SOON}}`, true],
  ['the score of a delayed job in BullMQ', `{"1":${SOON * 4_096}}`, true],
  ['a time in the past', String(NOW - 1_000), false],
  ['a time of tomorrow', String(NOW + 86_400_000), false],
])('knows whether %s in Redis falls due soon', (_, value, isDue) => {
  expect(fallsDueSoon({ statements: [], values: [value] }, NOW)).toBe(isDue);
});
