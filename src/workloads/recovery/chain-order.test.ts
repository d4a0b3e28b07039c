import { expect, it } from 'vitest';
import type { TopologyKind } from '../../model/topology.ts';
import { canFollow, readyForAll } from '../../run/conductor/chain/chain.ts';
import { streamWorkload } from '../data/search/stages/stream-workload.ts';
import { serviceOn } from '../data/service/service.fixture.ts';
import { chooseFailovers } from './choose-failovers.ts';
import { planFailovers } from './plan-failovers.ts';

/** The kinds that cannot be played in a chain that begins with this one. */
const unableToFollow = (first: string, on: TopologyKind, data: string): string[] => {
  const all = planFailovers(chooseFailovers({ data }, on, undefined, { only: ['recovery'] }), {
    workload: streamWorkload(serviceOn(on, data)),
    on,
    overrides: { lockOptions: {} },
    seed: 'seed',
    options: {},
  });
  const plans = all.map(({ plan }) => plan);
  return all
    .filter(({ id }) => id === first)
    .map(({ plan }) => readyForAll(plan, plans))
    .flatMap((chain) => all.filter(({ plan }) => !canFollow(chain, plan)))
    .map(({ id }) => id);
};

it.each([
  ['managed', 'postgresql'],
  ['postgresql', 'redis'],
] as const)('lets any kind follow a failover of either server on %s with %s', (on, data) => {
  expect(unableToFollow('demoted', on, data)).toEqual([]);
  expect(unableToFollow('frozen-data', on, data)).toEqual([]);
});

it('gives a server no replica in the run that interrupts it', () => {
  expect(unableToFollow('long-outage-data', 'managed', 'postgresql').sort()).toEqual(
    ['demoted', 'frozen', 'killed', 'slow-election'].map((kind) => `${kind}-data`),
  );
});

it('cannot change the timers of the sentinels', () => {
  expect(unableToFollow('frozen-data', 'sentinel', 'postgresql')).toEqual(['slow-election']);
});
