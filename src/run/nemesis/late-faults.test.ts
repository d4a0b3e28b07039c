import { expect, it } from 'vitest';
import { RunState } from '../../history/run-state.ts';
import { Turns } from '../../history/turns.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Step } from '../../model/scenario.ts';
import { millisToNanos } from '../../model/time.ts';
import { whyLate } from './late-faults.ts';

const STEP = { landsWithin: 1_000 } as Step;
const line = (at: number, type: string, more = {}) =>
  ({ writer: 'c1', at: millisToNanos(at), type, f: 'acquire', ...more }) as HistoryEvent;

/** c1 asks at 0 s and at 2 s, and enters at once. The fault lands 100 ms later. */
const latenessAfter = (firstAnswer: object): string | undefined => {
  const run = new RunState();
  const enter = line(2_000, 'enter');
  for (const event of [
    line(0, 'invoke'),
    line(2_000, 'fail', firstAnswer),
    line(2_000, 'invoke'),
    enter,
  ]) {
    run.observe(event, 0);
  }
  return whyLate(STEP, enter, millisToNanos(2_100), run.turns);
};

it('counts from the acquire of a program that reports its grant late', () => {
  expect(latenessAfter({ waits: true })).toBe(
    'its fault landed 2.1 s after c1 had asked for the lock, and had to land within 1.0 s. Let a program print `enter` right after its grant',
  );
});

it('does not count an attempt that was refused', () => {
  expect(latenessAfter({})).toBeUndefined();
});

it('counts from any other event itself', () => {
  expect(whyLate(STEP, line(500, 'exit'), millisToNanos(2_000), new Turns())).toMatch(
    /landed 1.5 s after its event/,
  );
});
