import { expect, it } from 'vitest';
import { hasOnlyLostPrecision, isClockReading, isRefreshed } from './times.ts';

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

const iso = (at: number): string => new Date(at).toISOString();
const plain = (at: number): string => iso(at).slice(0, 19).replace('T', ' ');
const inLocalTime = (at: number): string => plain(at - 60_000 * new Date(at).getTimezoneOffset());

const FORMATS: Record<string, (at: number) => string> = {
  'ISO 8601': iso,
  'no zone': plain,
  'local time': inLocalTime,
  PostgreSQL: (at) => `${plain(at)}.000123+00`,
  Ruby: (at) => `${plain(at)} UTC`,
  'an offset with a colon': (at) => `${plain(at + 330 * 60_000)}+05:30`,
  'an offset without one': (at) => `${plain(at - 210 * 60_000)}-0330`,
  'Unix seconds': (at) => `${at / 1_000}`,
  'Unix seconds with a fraction': (at) => `${at / 1_000}.25`,
  'Unix milliseconds': (at) => `${at}`,
  'Unix microseconds': (at) => `${at}000`,
  'Unix nanoseconds': (at) => `${at}000000`,
};
const SECONDS = Array.from({ length: 60 }, (_, second) => Date.UTC(2030, 0, 1, 0, 0, second));

it.each(Object.entries(FORMATS))('reads %s alike in every second of a minute', (_, format) => {
  for (const now of SECONDS) {
    const period = { from: now, to: now };
    const readings = [-90, -61, -45, 0, 45, 61, 90].filter((seconds) =>
      isClockReading(format(now + 1_000 * seconds), period),
    );
    expect(readings).toEqual([-45, 0, 45]);
    const deadline = now + 3_600_000;
    const refreshes = [20, 60, 90].filter((seconds) =>
      isRefreshed(format(deadline + 1_000 * seconds), format(deadline), period),
    );
    expect(refreshes).toEqual([20, 60]);
  }
});

it('takes a time without seconds for the present in every second of its minute', () => {
  for (const now of SECONDS) {
    expect(isClockReading(plain(now).slice(0, 16), { from: now, to: now })).toBe(true);
  }
});
