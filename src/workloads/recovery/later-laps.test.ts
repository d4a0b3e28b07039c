import { expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { countsInChain, troubleInChain } from './later-laps.ts';

const runWith = (recovery: object): RunResult => ({ folder: 'lap', recovery }) as RunResult;

const STUCK = runWith({ outcome: 'open', instances: [{ name: 'web-1' }] });
const RECOVERED = { outcome: 'recovered', instances: [{ name: 'web-1', afterMillis: 900 }] };

it.each([
  ['recovered', false, true],
  ['unprepared', true, true],
  ['unprepared', false, false],
  ['stuck', true, false],
])('counts a later lap that is %s, and cured: %s', (outcome, isCured, counts) => {
  expect(countsInChain(runWith({ outcome }), isCured)).toBe(counts);
});

it('keeps the folder of a lap in which an instance did not recover, though it does alone', () => {
  expect(troubleInChain(STUCK, runWith(RECOVERED))).toEqual({
    text: 'web-1 had not recovered within 20 s',
    isOnlySlow: true,
    folder: 'lap',
  });
});

it('does not blame the chain for an instance that is slow alone too', () => {
  expect(troubleInChain(STUCK, runWith({ ...RECOVERED, isSlow: true }))).toBeUndefined();
});
