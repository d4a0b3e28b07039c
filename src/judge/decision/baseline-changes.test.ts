import { expect, it } from 'vitest';
import type { BaselineEntry, Sighting } from '../../model/problem.ts';
import { withAccepted } from './baseline-changes.ts';

const TODAY = { date: '2026-12-21', reason: '' };
const ENTRY: BaselineEntry = {
  problem: 'stuck:redis',
  title: 'It is stuck',
  harm: 'hanging',
  in: ['recovery/killed'],
  columns: [],
  reason: 'it is restarted',
  date: '2026-01-01',
};
const KILLED: Sighting = { where: 'recovery/killed', harm: 'hanging' };

const entriesAfter = (entries: readonly BaselineEntry[], ...remaining: Sighting[]) =>
  withAccepted(
    entries,
    [{ id: 'stuck:redis', title: 'It is stuck', sightings: remaining, remaining }],
    TODAY,
  );

it('adds one entry for a new problem, however often it has shown', () => {
  expect(entriesAfter([], KILLED, KILLED)).toEqual([{ ...ENTRY, ...TODAY }]);
});

it('leaves an entry as it is if its problem has not got worse', () => {
  expect(entriesAfter([ENTRY])[0]).toBe(ENTRY);
});

it('widens an entry by a further place and a worse harm, and keeps its reason', () => {
  expect(entriesAfter([ENTRY], { where: 'recovery/frozen', harm: 'outage' })).toEqual([
    { ...ENTRY, in: ['recovery/killed', 'recovery/frozen'], harm: 'outage', date: TODAY.date },
  ]);
});

it.each(['cut-short', 'error', 'slow', 'none'] as const)('adds no entry for %s', (harm) => {
  expect(entriesAfter([], { ...KILLED, harm })).toEqual([]);
});
