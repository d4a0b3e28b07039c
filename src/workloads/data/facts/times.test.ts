import { expect, it } from 'vitest';
import { isClockReading } from './times.ts';

it.each([
  ['2030-01-01 00:00:00.123+00', true],
  ['2030-01-01T00:00:00.123Z', true],
  ['2029-12-31T13:00:00-11:00', true],
  ['1893456000', true],
  ['1893456000.25', true],
  ['1893456000000', true],
  ['1893456000000000000', true],
  ['2030-02-01 00:00:00', false],
  ['2030-01-01 01:00:00+00', false],
  ['1893459600', false],
  ['1000000000', false],
  ['18934560001', false],
  [null, false],
])('takes %s for the present time: %s', (value, isClock) => {
  const now = Date.UTC(2030, 0, 1);
  expect(isClockReading(value, { from: now, to: now })).toBe(isClock);
});
