import { expect, it } from 'vitest';
import {
  type CurrentPhase,
  type PartName,
  progressOf,
  type TestPart,
  type TestProgress,
  type TestWork,
} from './test-progress.ts';

const LIMIT = 600_000;

/** A part with `total` pieces of two seconds each. */
const part = (name: PartName, done: number, total: number): TestPart => ({
  name,
  isPlanned: true,
  work: Array.from(
    { length: total },
    (_, index): TestWork => ({
      usual: 2_000,
      state: index < done ? 'done' : 'waiting',
      situations: [],
    }),
  ),
});
const unplanned = (name: PartName): TestPart => ({ name, isPlanned: false, work: [] });

const progressAt = (
  parts: readonly TestPart[],
  elapsed: number,
  limit: number,
  before?: TestProgress,
  phase: CurrentPhase = { name: parts[0]?.name === 'races' ? 'races' : 'faults', began: 0 },
): TestProgress => progressOf({ parts, phase, elapsed }, limit, before);

it('knows only the time limit while a part is not planned, however far the others are', () => {
  const start = progressAt([part('races', 0, 10), unplanned('faults')], 10_000, LIMIT);
  const later = progressAt([part('races', 10, 10), unplanned('faults')], 30_000, LIMIT, start);
  expect(later.left).toEqual({ time: 570_000, isBound: true });
  expect(later.share).toBeGreaterThan(start.share);
  expect(later.share).toBeLessThan(0.5);
});

it('estimates the remaining time from the pace of the current phase', () => {
  const at = (done: number, elapsed: number) =>
    progressAt([part('races', 5, 5), part('faults', done, 40)], elapsed, LIMIT, undefined, {
      name: 'faults',
      began: 100_000,
    });
  expect(at(1, 101_000).left.isBound).toBe(true);
  expect(at(10, 110_000).left).toEqual({ time: 30_000, isBound: false });
});

it.each(['races', 'faults'] as const)(
  'gives the recovery its own pace, while the phase of the %s is over',
  (name) => {
    const parts = [part(name, 5, 5), { ...part('recovery', 4, 14), began: 40_000 }];
    const { left } = progressAt(parts, 200_000, 900_000, undefined, { name, began: 199_000 });
    expect(left).toEqual({ time: 400_000, isBound: false });
  },
);

it('counts the time that the runs under way have had', () => {
  const { work, ...recovery } = part('recovery', 2, 10);
  const underWay = work.map((one, index) =>
    index < 4 ? one : { ...one, state: 'running' as const },
  );
  const { left } = progressAt([{ ...recovery, work: underWay, began: 0 }], 100_000, LIMIT);
  expect(left).toEqual({ time: 100_000, isBound: false });
});

it('knows from a small share of many races that the time limit is too short', () => {
  const parts = [part('races', 50, 1_000), unplanned('faults')];
  expect(
    progressAt(parts, 260_000, LIMIT, undefined, { name: 'races', began: 60_000 }),
  ).toMatchObject({
    left: { time: 340_000, isBound: true },
    needed: { millis: 60_000 + 20 * 200_000, isAtLeast: true, isTooLong: true },
  });
});

it('never promises more time than the limit allows', () => {
  const start = progressAt([part('scenarios', 0, 40)], 0, 20_000);
  const later = progressAt([part('scenarios', 10, 40)], 10_000, 20_000, start);
  expect(later.left).toEqual({ time: 10_000, isBound: true });
});

it('withdraws its estimate when the last piece of work takes far too long', () => {
  const start = progressAt([part('scenarios', 0, 40)], 0, LIMIT);
  const nearEnd = progressAt([part('scenarios', 39, 40)], 39_000, LIMIT, start);
  const stuck = progressAt([part('scenarios', 39, 40)], 70_000, LIMIT, nearEnd);
  expect([nearEnd.left.isBound, stuck.left.isBound]).toEqual([false, true]);
});

it('does not go backwards when trials must be repeated', () => {
  const before = progressAt([part('queries', 30, 40)], 30_000, LIMIT);
  const after = progressAt([part('queries', 10, 40)], 31_000, LIMIT, before);
  expect(after.share).toBe(before.share);
});

it('follows the clock if the time limit will come before the work is done', () => {
  expect(progressAt([part('races', 1, 500), unplanned('faults')], 54_000, 60_000).share).toBe(0.9);
});
