import { expect, it } from 'vitest';
import { type RunTimes, roughly, timeLeft } from './time-left.ts';

const run = (more: Partial<RunTimes> = {}): RunTimes => ({ usual: 10_000, alone: false, ...more });
const DONE = run({ began: 0, ended: 10_000 });

it('makes no estimate from a single run', () => {
  expect(timeLeft([DONE, run({ began: 0 }), run()], 10_000)).toBeUndefined();
});

it('scales the usual times by the pace of this machine', () => {
  expect(
    timeLeft(
      [run({ began: 0, ended: 30_000 }), run({ began: 30_000, ended: 60_000 }), run(), run()],
      60_000,
    ),
  ).toBe(60_000);
});

it('is not misled by one slow run', () => {
  expect(timeLeft([DONE, run({ began: 10_000, ended: 200_000 }), run(), run()], 200_000)).toBe(
    20_000,
  );
});

it('divides by the runs that go on at once, except for a run that needs the machine alone', () => {
  expect(timeLeft([DONE, DONE, run(), run(), run(), run()], 10_000)).toBe(20_000);
  expect(timeLeft([DONE, DONE, run({ alone: true }), run({ alone: true })], 10_000)).toBe(20_000);
});

it('is never shorter than the longest run', () => {
  expect(timeLeft([DONE, DONE, DONE, run({ usual: 70_000, began: 0 })], 10_000)).toBe(60_000);
});

it.each([
  [0, '1 s'],
  [6_200, '7 s'],
  [15_100, '20 s'],
  [41_000, '45 s'],
  [91_000, '2 min'],
  [3_600_000, '1 h'],
  [4_790_000, '1 h 20 min'],
])('rounds %i ms up to %s', (time, words) => {
  expect(roughly(time)).toBe(words);
});
