import { expect, it } from 'vitest';
import type { DataFault } from '../../../../model/data.ts';
import { callOn } from '../../service/calls/calls.ts';
import { namesOf, place, profileOf, SERVICE, serviceOn } from '../../service/service.fixture.ts';
import { KILL_HOLDER } from './fault-specs.ts';
import {
  caseOf,
  faultControlOf,
  inTurnOf,
  stalePlacesIn,
  storyOfCases,
  topologyOfCases,
} from './plan-data.ts';

const UPDATE = place('write', { shape: 'UPDATE "Stock" 0b0b0b' });
const COMMIT = place('commit', { shape: UPDATE.shape, followedBy: 'COMMIT' });
const PROFILE = profileOf([UPDATE, COMMIT]);
const caseWith = (fault: DataFault, calls = PROFILE) => caseOf({ fault, at: UPDATE }, calls);

it('names a trial after the query that it holds back', () => {
  const cases = PROFILE.requests.map((at) => caseOf({ fault: 'race', at }, PROFILE));
  expect(namesOf(cases)).toEqual(['race-at-1-update-stock', 'race-at-2-commit']);
});

it.each([
  ['pause', {}],
  ['failover', { isAlone: true }],
  ['clock-jump', { series: 'clock-jump' }],
] as const)('asks for the servers that a %s needs, also for its control', (fault, servers) => {
  const planned = caseWith(fault);
  for (const { isAlone, isCold, series } of [planned, faultControlOf(planned)]) {
    expect({ isAlone, isCold, series }).toEqual(servers);
  }
});

it('gives a trial and its control a cold run each where the data cannot be restored', () => {
  const planned = caseWith('race', { ...PROFILE, restores: false });
  const cold = { isAlone: true, isCold: true };
  expect([planned, inTurnOf(planned, ['c1', 'c2'].map(callOn))]).toMatchObject([cold, cold]);
  expect(storyOfCases([planned], SERVICE).workload.cold).toBe(true);
  expect(storyOfCases([caseWith('race')], SERVICE).workload.cold).toBeUndefined();
});

it('keeps the fault in the control between calls, and drops it from the one in turn', () => {
  const planned = caseOf({ fault: 'kill', at: UPDATE, patience: 1 }, PROFILE, KILL_HOLDER);
  expect([
    faultControlOf(planned).trial,
    inTurnOf(planned, ['c2', 'c1'].map(callOn)).trial,
  ]).toEqual([
    { phase: 'working', data: { fault: 'kill' }, fault: KILL_HOLDER },
    {
      phase: 'working',
      data: { fault: 'race', followUp: 'retry', inTurn: ['c2', 'c1'], sides: [2, 1] },
    },
  ]);
});

it('starts a whole cluster only for a failover', () => {
  const onEtcd = (fault: DataFault) =>
    topologyOfCases([caseWith(fault)], serviceOn('etcd', 'postgresql'));
  expect([onEtcd('restart'), onEtcd('failover')]).toEqual(['etcd-single', 'etcd']);
});

it('lets the first of several writes in a row stand for all', () => {
  const calls = profileOf(['read', 'write', 'write', 'read', 'write', 'commit', 'cache']);
  expect(stalePlacesIn(calls).map((at) => calls.requests.indexOf(at))).toEqual([1, 4, 5]);
});
