import { describe, expect, it } from 'vitest';
import type { BaselineEntry, Sighting } from '../../model/problem.ts';
import { entryFor } from './baseline-entries.ts';

const SPLIT_BRAIN = 'violated:mutual-exclusion:split-brain';
const RUN = {
  scenario: 'pause-holder',
  lock: 'redlock',
  topology: 'independent',
  outcomes: [SPLIT_BRAIN],
  isOccasional: false,
};

const OF_SCENARIO: BaselineEntry = {
  in: ['pause-holder'],
  lock: 'redlock',
  topology: 'independent',
  outcomes: [SPLIT_BRAIN],
  reason: 'jobs are idempotent',
  date: '2026-01-01',
};

const accepts = (entry: Partial<BaselineEntry>, run: Partial<typeof RUN> = {}): boolean => {
  const sighting: Sighting = { where: 'holder-paused', harm: 'overlap', run: { ...RUN, ...run } };
  const problem = { id: 'limit:holder-paused', title: '', sightings: [sighting] };
  return entryFor(problem, sighting, [{ ...OF_SCENARIO, ...entry }]) !== undefined;
};

describe('an entry that names outcomes', () => {
  it.each([
    [SPLIT_BRAIN, true],
    ['violated:mutual-exclusion', true],
    ['violated:mutual-exclusion:overrun', false],
    ['violated:mutual', false],
    ['violated:release', false],
    ['unavailable', false],
  ])('%s accepts a split brain: %s', (outcome, isAccepted) => {
    expect(accepts({ outcomes: [outcome] })).toBe(isAccepted);
  });

  it('must name each outcome of the run', () => {
    const outcomes = ['violated:release', 'unavailable'];
    expect(accepts({ outcomes }, { outcomes })).toBe(true);
    expect(accepts({ outcomes: ['violated:release'] }, { outcomes })).toBe(false);
  });

  it('accepts no failure that needs no fault', () => {
    expect(accepts({}, { outcomes: [] })).toBe(false);
  });

  it('holds only for its scenario, lock and servers, however the names are written', () => {
    expect(accepts({ in: ['Pause-Holder'], lock: 'REDLOCK', topology: 'Independent' })).toBe(true);
    const others = [{ lock: 'redlock-2' }, { topology: 'single' }, { in: ['failover'] }];
    expect(others.filter((entry) => accepts(entry))).toEqual([]);
  });
});

it.each([
  ['python worker.py', 'python worker.py', true],
  ['python Worker.py', 'python worker.py', false],
  ['a/lock.mjs', 'A/lock.mjs', false],
])('takes the custom lock %s for %s: %s', (lock, written, isAccepted) => {
  expect(accepts({ lock: written }, { lock })).toBe(isAccepted);
});

it('lets any entry for a lock cover a limit that shows only in some runs', () => {
  const elsewhere = { in: ['failover'] };
  expect(accepts(elsewhere, { isOccasional: true })).toBe(true);
  expect(accepts({ ...elsewhere, lock: 'single' }, { isOccasional: true })).toBe(false);
});
