import { expect, it } from 'vitest';
import { hasOnlyLostPrecision, isClockReading } from './times.ts';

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

it.each([
  ['10:00:59.6789+00', '10:00:59.678+00', true],
  ['10:00:59.6789+00', '10:00:59.679+00', true],
  ['10:00:59.6789+00', '10:00:59+00', true],
  ['10:00:59.6789+00', '10:01:00+00', true],
  ['10:00:59.600123', '10:00:59.600000', true],
  ['10:00:59.123456789Z', '10:00:59.123456Z', true],
  ['10:00:59.6789+00', '10:00:59.68+00', false],
  ['10:00:59.4+00', '10:01:00+00', false],
  ['10:00:59', '10:01:00', false],
  ['10:00:59.6789+00', '10:00:59.678+02', false],
])('from %s to %s, a time has only lost precision: %s', (old, time, expected) => {
  expect(hasOnlyLostPrecision(`2026-03-04 ${time}`, `2026-03-04 ${old}`)).toBe(expected);
});
