import { expect, it } from 'vitest';
import { millisIn } from './length-of-time.ts';

it.each([
  ['500ms', 500],
  ['0ms', 0],
  ['1.5s', 1_500],
  ['90 s', 90_000],
  ['1m30s', 90_000],
  ['1m 30s', 90_000],
  ['1m5ms', 60_005],
  ['1H30M', 5_400_000],
  ['5 minutes', 300_000],
  ['1w1d', 691_200_000],
])('reads %s', (text, millis) => expect(millisIn(text)).toBe(millis));

it.each(['', ' ', '10', 's', '1m30', '30s1m', '1s1s', '-1s', '1,5s', '1e3s', '1mo', '1000000000s'])(
  'does not read "%s"',
  (text) => expect(millisIn(text)).toBeUndefined(),
);
