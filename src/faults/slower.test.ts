import { describe, expect, it } from 'vitest';
import { randomFrom } from '../model/random.ts';
import type { Millis } from '../model/time.ts';
import { isSlower } from './slower.ts';

type Draw = () => Millis;

/**
 * Answers over a link as they were measured: on an idle machine, beside two busy loops, and beside
 * twelve.
 */
const MACHINES: Readonly<Record<string, readonly (readonly [share: number, most: Millis])[]>> = {
  idle: [
    [0.5, 0.5],
    [0.4, 1],
    [0.09, 3],
    [0.01, 15],
  ],
  busy: [
    [0.35, 2],
    [0.2, 5],
    [0.13, 10],
    [0.19, 20],
    [0.12, 40],
    [0.01, 70],
  ],
  overloaded: [
    [0.2, 2],
    [0.15, 5],
    [0.05, 20],
    [0.2, 50],
    [0.3, 120],
    [0.1, 250],
  ],
};

const answersOf =
  (machine: string, random: Draw): Draw =>
  () => {
    let rest = random();
    let least = 0.2;
    for (const [share, most] of MACHINES[machine] ?? []) {
      if (rest < share) return least + (rest / share) * (most - least);
      rest -= share;
      least = most;
    }
    return least;
  };

const TRIALS = 2_000;
const MOST_TIMES = 200;

/**
 * How many of a hundred trials come out as slower, where the fault makes each answer later by what
 * `late` draws.
 */
const percentSlower = (
  machine: string,
  by: Millis,
  late: (random: Draw) => Millis,
  percent?: number,
): number => {
  const random = randomFrom('slower', machine, by);
  const answer = answersOf(machine, random);
  let slower = 0;
  for (let trial = 0; trial < TRIALS; trial += 1) {
    const usual = Array.from({ length: machine === 'overloaded' ? 4 : 9 }, answer);
    const times: Millis[] = [];
    let sure: boolean | undefined;
    while (sure === undefined && times.length < MOST_TIMES) {
      times.push(answer() + late(random));
      sure = isSlower(times, { usual, slow: by / 2, ...(percent !== undefined && { percent }) });
    }
    if (sure) slower += 1;
  }
  return (100 * slower) / TRIALS;
};

describe.each(Object.keys(MACHINES))('on a machine that is %s', (machine) => {
  it.each([5, 20, 60])(
    'a fault of %i ms that has not landed is not taken for one by chance',
    (by) => {
      expect(percentSlower(machine, by, () => 0)).toBeLessThan(1);
    },
  );
});

it.each([
  ['idle', 5],
  ['idle', 20],
  ['busy', 20],
  ['busy', 60],
  ['overloaded', 850],
] as const)('on a machine that is %s one of %i ms is seen', (machine, by) => {
  expect(percentSlower(machine, by, () => by)).toBeGreaterThan(99);
});

it('one with as much jitter as latency is seen, though some answers come at once', () => {
  expect(percentSlower('idle', 20, (random) => 40 * random(), 75)).toBeGreaterThan(99);
});

it('where every answer was as slow before, nothing can be said', () => {
  const usual = [30, 40, 50, 60];
  expect(
    isSlower(
      Array.from({ length: 10 }, () => 70),
      { usual, slow: 10 },
    ),
  ).toBeUndefined();
  expect(
    isSlower(
      Array.from({ length: 10 }, () => 70),
      { usual: [1, 1, 2, 1], slow: 10 },
    ),
  ).toBe(true);
  expect(isSlower([1, 1, 1, 1, 1], { usual: [1, 1, 2, 1], slow: 10 })).toBe(false);
});
