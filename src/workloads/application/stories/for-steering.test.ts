import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../../chaos/catalogue.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { findByName } from '../../../run/planning/find-by-name.ts';
import { customLockDefinition } from '../../lock/planning/custom-lock-definition.ts';
import { planRun } from '../../plan-run.fixture.ts';

const stepsOf = (name: string, seen: Partial<LockTraits>, renamed = name) => {
  const traits = {
    key: 'orders',
    word: 'orders',
    extends: false,
    sameValue: false,
    fenced: false,
    ...seen,
  };
  const lock = customLockDefinition({
    source: { kind: 'program', command: ['worker'] },
    on: 'single',
    traits,
  });
  return planRun(
    { ...findByName('scenario', name, SCENARIOS), name: renamed },
    lock,
    { lockOptions: {} },
    'seed',
  ).story.steps;
};

const JOBS = { jobDuration: 5_000 };

it('keeps the faults in force until the program that was let in last has had time to start', () => {
  expect(stepsOf('clock-jump', JOBS).slice(-2)).toMatchObject([
    { let: ['c2'] },
    { when: { type: 'exit' }, atLatest: 10_000, let: [] },
  ]);
});

it('waits for no takeover where the story only waits for the end of a hold', () => {
  expect(stepsOf('delayed-release', JOBS).at(-1)?.when).toEqual({
    on: 'event',
    type: 'exit',
    by: 'c2',
  });
});

it('closes the connection of a lock without a lease in three holds, whatever the scenario is called', () => {
  const faults = stepsOf('lost-connection', { ownTtl: null }, 'mine').filter(
    (step) => 'inject' in step,
  );
  expect(faults.map(({ name }) => name)).toEqual(['lost', 'lost-2', 'lost-3']);
});
