/** Which values a lock's options accept. */
import { expect, it } from 'vitest';
import { countOption, numberOption } from './options.ts';

const timeout = numberOption('timeout', 500, 'milliseconds to wait');
const wait = countOption('wait', 0, 'replicas');

it('reads numbers, or uses the default', () => {
  expect([timeout.read({}), timeout.read({ timeout: '0.5' }), wait.read({ wait: '2' })]).toEqual([
    500, 0.5, 2,
  ]);
});

it.each(['', ' ', 'soon', '-1', 'Infinity', '1e10'])('refuses "%s" as a time', (text) => {
  expect(() => timeout.read({ timeout: text })).toThrow(
    `lock option timeout=${text}: not a number`,
  );
});

it('refuses a fraction as a count', () => {
  expect(() => wait.read({ wait: '1.5' })).toThrow('lock option wait=1.5: not a whole number');
});
