import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../../chaos/catalogue.ts';
import failover from '../../../../chaos/failover.ts';
import { stoppedHolder } from '../../../../chaos/pause-holder.ts';
import { wherever } from '../../../model/scenario.ts';
import { findByName } from '../../../run/planning/find-by-name.ts';
import { planRun } from '../../plan-run.fixture.ts';
import { chooseStory } from './choose-story.ts';
import { customLockDefinition } from './custom-lock-definition.ts';

it('offers a story on all servers that have each of its abilities', () => {
  expect(Object.keys(wherever(['consensus'], stoppedHolder))).toEqual([
    'etcd',
    'zookeeper',
    'consul',
  ]);
  expect(
    Object.keys(wherever(['consensus', 'erasure'], stoppedHolder, { except: ['consul'] })),
  ).toEqual(['zookeeper']);
});

it('names the ability that the servers of a custom lock lack', () => {
  const traits = { word: 'orders', key: 'orders', extends: false, sameValue: false, fenced: false };
  const lock = customLockDefinition({
    source: { kind: 'program', command: ['./mine'] },
    on: 'single',
    traits,
  });
  const hint =
    'failover has a replication fault, and one Redis does not replicate. Use --on sentinel.';
  expect(() => chooseStory(failover, lock, undefined)).toThrow(expect.objectContaining({ hint }));
});

it.each(['fenced-holder', 'clock-jump-minority'])(
  'offers no built-in locks in place of a custom lock that %s does not fit',
  (name) => {
    const traits = {
      word: 'orders',
      key: 'orders',
      extends: false,
      sameValue: false,
      fenced: false,
    };
    const lock = customLockDefinition({
      source: { kind: 'program', command: ['./mine'] },
      on: 'postgresql',
      traits,
    });
    expect(() =>
      planRun(findByName('scenario', name, SCENARIOS), lock, { lockOptions: {} }, 'seed'),
    ).toThrow(expect.objectContaining({ hint: expect.not.stringContaining('redlock') }));
  },
);

it.each([
  ['sentinel', /it needs one Redis or independent Redis$/, 'Use --on single.'],
  ['cluster', /it needs one Redis or independent Redis$/, 'Use --on single.'],
  ['postgresql-pooled', /it needs one PostgreSQL$/, 'Use --on postgresql-single.'],
] as const)(
  'names the nearest servers of the same kind for a custom lock on %s',
  (on, message, hint) => {
    const traits = {
      word: 'orders',
      key: 'orders',
      extends: false,
      sameValue: false,
      fenced: false,
    };
    const lock = customLockDefinition({
      source: { kind: 'program', command: ['./mine'] },
      on,
      traits,
    });
    expect(() =>
      chooseStory(findByName('scenario', 'cut-off-holder', SCENARIOS), lock, undefined),
    ).toThrow(expect.objectContaining({ message: expect.stringMatching(message), hint }));
  },
);
