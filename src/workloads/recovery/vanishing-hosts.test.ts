import { expect, it } from 'vitest';
import { failoversOf } from '../../faults/server-failures/catalogue.ts';
import { failoverNameOf } from '../../model/failovers.ts';
import type { TopologyKind } from '../../model/topology.ts';
import { whyNoDropper } from '../../servers/runtime/vanish/dropper.ts';
import { appServersOf } from '../../testbed/app-servers.ts';
import { chooseFailovers } from './choose-failovers.ts';
import { vanishingKindsOf, withObstaclesToVanishing } from './vanishing-hosts.ts';

const vanishingOn = (on: TopologyKind, ...namedKinds: string[]): string[] =>
  chooseFailovers({ data: 'postgresql' }, on, undefined, { only: ['recovery'], namedKinds })
    .filter(({ failover }) => failover === 'vanished')
    .map((listed) => ('whyNot' in listed ? listed.whyNot : failoverNameOf(listed)));

it.skipIf(whyNoDropper())('lets a host vanish only if that kind is named', () => {
  expect(vanishingOn('managed')).toEqual([]);
  expect(vanishingOn('sentinel', 'recovery/vanished')).toEqual(['vanished']);
  expect(vanishingOn('cluster', 'recovery/vanished/all')).toEqual(['vanished', 'vanished-data']);
});

it.skipIf(whyNoDropper())('says why a server cannot vanish', () => {
  expect(vanishingOn('single', 'recovery/vanished/all')).toEqual([
    'vanished-data',
    expect.stringContaining('has a replica'),
  ]);
  expect(() => vanishingOn('etcd', 'recovery/vanished')).toThrow('has a replica');
});

it('says that it needs Linux', () => {
  const obstacle = whyNoDropper({ platform: 'darwin', arch: 'arm64' });
  const all = withObstaclesToVanishing(failoversOf(appServersOf('managed', undefined)), obstacle);
  expect(all.filter(({ failover }) => failover === 'vanished')).toMatchObject([
    { whyNot: expect.stringContaining('Linux') },
  ]);
});

it.skipIf(whyNoDropper()).each<[TopologyKind, string | undefined, string[]]>([
  ['managed', 'mysql', ['vanished', 'vanished-data']],
  ['single', 'postgresql', ['vanished-data']],
  ['single', './start-server', []],
])('tells a report which hosts of %s with the data %s can vanish', (on, data, kinds) => {
  expect(vanishingKindsOf(appServersOf(on, data))).toEqual(kinds);
  expect(vanishingKindsOf(appServersOf(on, data), 'this is no Linux')).toEqual([]);
});
