import { describe, expect, it } from 'vitest';
import type { Side } from '../../../../model/app-request.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import {
  fitsFollowUp,
  interleavingsOf,
  MOST_ORDERS,
  ordersOf,
  withoutRepeatedRefusals,
} from './orders.ts';

const ordersOfSides = (...sides: Side[]): string[] =>
  ordersOf(
    sides.map((side) => callOf(side)),
    ({ side }) => `${side}`,
  ).map((order) => order.map(({ side }) => side).join(''));

it('lists every order, without swapping calls of the same client', () => {
  expect(ordersOfSides(1, 2)).toEqual(['12', '21']);
  expect(ordersOfSides(1, 2, 2)).toEqual(['122', '212', '221']);
});

it('stops one past the limit, so that too many orders can be noticed', () => {
  const sides = Array.from({ length: 60 }, (_, index): Side => (index % 2 === 0 ? 1 : 2));
  expect(new Set(ordersOfSides(...sides)).size).toBe(MOST_ORDERS + 1);
});

it('keeps one refusal of each side, and every call that may have had an effect', () => {
  const kept = [
    callOf(1, 'refused'),
    callOf(2, 'refused'),
    callOf(2, 'unknown'),
    callOf(2, 'unknown', 'UPDATE stock'),
    callOf(2, 'unknown', 'UPDATE stock'),
    callOf(2),
    callOf(2),
  ];
  expect(withoutRepeatedRefusals([...kept, callOf(2, 'refused'), callOf(2, 'unknown')])).toEqual(
    kept,
  );
});

describe('the HTTP requests of two commands', () => {
  const interleavings = (...commands: [from: number, to: number][][]): string[] =>
    interleavingsOf(
      commands.map((times) => ({
        ...callOf(1),
        steps: times.map(([from, to]) => ({ from, to, outcome: 'accepted' })),
      })),
    ).map((turns) => turns.join(''));

  it('have one order if none of them overlap', () => {
    expect(
      interleavings(
        [
          [0, 1],
          [6, 7],
        ],
        [
          [2, 3],
          [4, 5],
        ],
      ),
    ).toEqual(['0110']);
  });

  it('may have taken effect at any time while they were open, and most likely at their end', () => {
    expect(
      interleavings(
        [
          [0, 1],
          [2, 9],
        ],
        [
          [3, 4],
          [5, 6],
        ],
      ),
    ).toEqual(['0110', '0101', '0011']);
  });
});

it('lets no order with a second request stand for one with a retry', () => {
  const calls = [callOf(1), callOf(1)];
  const order = { pair: [0, 0], calls } as const;
  expect(fitsFollowUp({ calls, order }, 'retry')).toBe(false);
  expect(fitsFollowUp({ calls, order: { ...order, followUp: 'retry' } }, undefined)).toBe(false);
  expect(fitsFollowUp({ calls, order: { ...order, followUp: 'retry' } }, 'retry')).toBe(true);
  expect(fitsFollowUp({ calls: [callOf(1), callOf(2)], order }, 'retry')).toBe(true);
});
