import { describe, expect, it } from 'vitest';
import type { CallProfile, RequestRole } from '../../../model/data.ts';
import { namesOf, place, profileOf } from '../service.fixture.ts';
import { planRaces, planRacesWith } from './plan-races.ts';

const racesOf = (calls: CallProfile) => {
  const { first, later } = planRaces(calls);
  return [...first, ...later];
};

it('tries plain calls and commits first, then writes, and then reads from the last one back', () => {
  const { first, later, leftOut } = planRaces(
    profileOf(['read', 'cache', 'other', 'read', 'write', 'commit', 'statement']),
  );
  expect(namesOf(first)).toEqual([
    'race-plain',
    'race-plain-in-one-instance',
    'race-at-6-commit',
    'race-at-7-statement',
  ]);
  expect(namesOf(later)).toEqual([
    'race-at-5-write',
    'race-at-7-statement-before-its-commit',
    'race-at-7-statement-in-one-instance',
    'race-at-6-commit-in-one-instance',
    'race-at-5-write-in-one-instance',
    'race-at-1-read-in-one-instance',
    'race-at-4-read',
    'race-at-1-read',
    'race-at-2-cache',
  ]);
  expect(leftOut).toBe(0);
});

it("races a request's own commit before that of its job", () => {
  const calls = profileOf(['commit', place('commit', { worker: 'worker' })]);
  const expected = ['race-at-1-commit', 'race-at-2-commit-in-worker'];
  expect(namesOf(planRaces(calls).first).slice(0, 2)).toEqual(expected);
  expect(namesOf(planRacesWith(calls, calls, 2).first)).toEqual(expected);
});

it('holds nothing back after the last write', () => {
  const withLaterReads = racesOf(profileOf(['read', 'command', 'read', 'lock']));
  expect(withLaterReads).toEqual(racesOf(profileOf(['read', 'command'])));
});

it('sends no two calls to an instance that works in a loop', () => {
  const races = racesOf(profileOf(['read', 'command'], { loop: place('read') }));
  expect(namesOf(races)).toEqual(['race-plain', 'race-at-2-command', 'race-at-1-read']);
});

it.each([
  [1, 10],
  [170, 5],
  [60_000, 3],
])('gives plain calls of %i ms %i rounds', (duration, rounds) => {
  expect(racesOf(profileOf(['command'], { duration }))[0]?.trial.data.rounds).toBe(rounds);
});

it('gives up the earliest reads of a very long call, and counts them', () => {
  const reads = Array.from({ length: 250 }, () => place('read'));
  const calls = profileOf([...reads, 'write', 'commit'], { loop: place('read') });
  const { first, later, leftOut } = planRaces(calls);
  expect(namesOf(first)).toEqual(['race-plain', 'race-at-252-commit']);
  expect([later.length, later.at(-1)?.name, leftOut]).toEqual([199, 'race-at-53-read', 52]);
});

it('gives fresh instances to a few of the requests that only a first call sends', () => {
  const firstOnly = Array.from({ length: 6 }, () => place('statement', { isFirstOnly: true }));
  const { later, leftOut } = planRaces(profileOf([...firstOnly, 'command']));
  expect(namesOf(later.filter(({ isCold, isAlone }) => isCold && isAlone))).toEqual(
    [6, 5, 4, 3].map((number) => `race-at-${number}-statement`),
  );
  expect(leftOut).toBe(2);
});

it('insists on the races at writes under a lock, since later faults aim by them', () => {
  const locked = [place('read', { isLocked: true }), place('command', { isLocked: true })];
  const races = racesOf(profileOf(['lock', ...locked, 'command']));
  expect(namesOf(races.filter(({ isEssential }) => isEssential))).toEqual(['race-at-3-command']);
});

describe('the races with another request', () => {
  const on = (table: string, role: RequestRole) => place(role, { shape: table, touches: [table] });
  const HELD = profileOf(
    [
      on('orders', 'read'),
      on('users', 'read'),
      on('orders', 'other'),
      on('prices', 'read'),
      on('audit', 'write'),
      on('prices', 'write'),
      'commit',
      on('orders', 'read'),
    ],
    { access: { reads: ['orders', 'users'], writes: ['audit', 'prices'] } },
  );
  const RIVAL = profileOf(['statement'], { access: { reads: ['prices'], writes: ['orders'] } });

  it('hold each commit, and then only the queries that concern that request', () => {
    const { first, later } = planRacesWith(HELD, RIVAL, 1);
    expect(namesOf(first)).toEqual(['race-plain', 'race-at-7-commit']);
    expect(namesOf(later)).toEqual([
      'race-at-6-prices',
      'race-at-7-commit-in-one-instance',
      'race-at-3-orders',
    ]);
  });

  it('have plain calls in only one direction', () => {
    expect(namesOf(planRacesWith(HELD, RIVAL, 2).first)).toEqual(['race-at-7-commit']);
  });

  it('hold the other queries too if either request may use any table', () => {
    const open = { access: { reads: [], writes: [], isOpen: true } } as const;
    for (const { later } of [
      planRacesWith({ ...HELD, ...open }, RIVAL, 1),
      planRacesWith(HELD, { ...RIVAL, ...open }, 1),
    ]) {
      expect(namesOf(later)).toEqual(
        expect.arrayContaining(['race-at-2-users', 'race-at-5-audit']),
      );
    }
  });

  it('hold a shared statement before it runs, and before it commits', () => {
    const { first, later } = planRacesWith(profileOf([on('orders', 'statement')]), RIVAL, 2);
    expect(namesOf([...first, ...later])).toEqual([
      'race-at-1-orders',
      'race-at-1-orders-before-its-commit',
      'race-at-1-orders-in-one-instance',
    ]);
  });
});
