import { expect, it } from 'vitest';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { workloadOf } from '../catalogue.ts';
import { chooseFailovers } from './choose-failovers.ts';
import { planFailovers } from './plan-failovers.ts';

it.each([
  [1, 2, 'managed', 'managed', ['frozen', 'killed', 'slow-election', 'long-outage']],
  [1, 3, 'managed', 'managed', ['demoted', 'slow-election', 'long-outage']],
  [3, 6, 'managed', 'managed', ['killed']],
  [3, 3, 'sentinel', 'sentinel', ['frozen-with-sentinel', 'twice']],
  [3, 3, 'cluster', 'cluster', ['killed', 'planned']],
  [2, 2, 'postgresql', 'postgres-lease', ['frozen', 'killed']],
] as const)('gives --shard %i/%i on %s its kinds of failover', (index, total, on, lock, kinds) => {
  const plans = planFailovers(chooseFailovers({}, on, undefined, { only: ['recovery'] }), {
    workload: workloadOf(findByName('lock', lock, LOCKS)),
    on,
    overrides: { lockOptions: {} },
    seed: 'seed',
    options: { shard: { index, total } },
  });
  expect(plans.map(({ id }) => id)).toEqual(kinds);
});
