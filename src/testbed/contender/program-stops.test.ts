import { expect, it } from 'vitest';
import { every } from '../../model/ticks.ts';
import { clockFrom, millisToNanos } from '../../model/time.ts';
import { ProgramStops } from './program-stops.ts';

/**
 * Looks every 100 ms: what one thread had run and waited by then, and whether it was stopped. Its
 * stops, in milliseconds.
 */
const stopsOf = (
  looks: readonly (readonly [ran: number, waited: number, stopped?: true])[],
): number[][] => {
  let now = 0;
  const stops: number[][] = [];
  const times = [[0, 0] as const, ...looks].map(([ran, waited, stopped = false]) => ({
    threads: new Map([[7, { ran: millisToNanos(ran), waited: millisToNanos(waited) }]]),
    stopped,
  }));
  const clock = { ...clockFrom('0'), now: () => millisToNanos(now) };
  using program = new ProgramStops({
    clock,
    every,
    leader: () => undefined,
    record: ({ from, to, cpu }) => stops.push([from, to, cpu].map((time) => time / 1e6)),
    look: () => times.shift() ?? { threads: new Map(), stopped: false },
  });
  program.start();
  while (times.length > 0) {
    now += 100;
    program.look();
  }
  return stops;
};

it('finds no stop in a program that sleeps, or is at work', () => {
  expect(
    stopsOf([
      [0, 0],
      [0, 0],
      [100, 2],
      [200, 10],
      [300, 20],
    ]),
  ).toEqual([]);
});

it('finds one where others had the processor, also if that is told only when it is over', () => {
  const waits = stopsOf([
    [5, 0],
    [5, 0],
    [5, 0],
    [10, 290],
    [10, 290],
  ]);
  expect(waits).toEqual([[110, 400, 5]]);
});

it('makes one of several that follow each other', () => {
  const waits = stopsOf([
    [10, 0],
    [30, 80],
    [50, 160],
    [60, 160],
  ]);
  expect(waits).toEqual([[120, 300, 40]]);
});

it('finds one while a signal has stopped it', () => {
  expect(
    stopsOf([
      [5, 0],
      [5, 0, true],
      [5, 0, true],
      [5, 0, true],
      [5, 0],
    ]),
  ).toEqual([[200, 400, 0]]);
});
