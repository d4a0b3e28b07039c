import { expect, it } from 'vitest';
import { PART_PERIOD } from '../../../../model/tolerances.ts';
import { pauseAfterRequest } from './pace.ts';

const roundOf = (size: number, isGentle: boolean, isInLongWait = false): number =>
  size * pauseAfterRequest(size, { isGentle, isInLongWait });

it('slows down a short round of a costly application, and leaves a long one as it is', () => {
  expect([roundOf(2, false), roundOf(2, true)]).toEqual([200, 700]);
  expect(roundOf(16, true)).toBe(roundOf(16, false));
});

it.each([2, 4, 6])(
  'keeps a gentle round of %i requests within half the period of a part',
  (size) => {
    expect(roundOf(size, true, true)).toBeLessThan(PART_PERIOD / 2);
  },
);
