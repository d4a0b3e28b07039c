import { expect, it } from 'vitest';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { TopologyKind } from '../../../../model/topology.ts';
import { place, profileOf, SERVICE, serviceOn } from '../../service/service.fixture.ts';
import { type FaultTargets, injectionsOf } from './fault-specs.ts';

const LOSES_DATA = 'the same server stores your data, and that would be lost in any case';
const COMMANDS = {
  kind: 'commands',
  servers: ['cache', 'db'].map((name) => ({ name, command: name })),
} as const;
const TARGETS: FaultTargets = {
  service: SERVICE,
  fewestServers: 'single',
  profile: profileOf([place('statement', { node: 'db' })]),
  barriers: ['redis-1'],
};

const faultFor = (...parameters: Parameters<typeof injectionsOf>) => {
  const injections = injectionsOf(...parameters);
  return typeof injections === 'string' ? injections : injections[0]?.spec;
};

it.each([
  ['restart', 'single', 'postgresql', 'redis-1', { kind: 'kill', nodes: 'all' }],
  [
    'restart',
    'single',
    'postgresql',
    'data',
    'the test only fails over the server that stores your data',
  ],
  ['restart', 'single', undefined, 'redis-1', LOSES_DATA],
  [
    'restart',
    'sentinel',
    'postgresql',
    'redis-1',
    'on these servers, a restart of the primary is a failover',
  ],
  ['restart', 'other', undefined, 'cache', { kind: 'kill', nodes: 'cache' }],
  ['restart', 'other', undefined, 'db', LOSES_DATA],
  [
    'failover',
    'single',
    'postgresql',
    'redis-1',
    'these servers have no replica that could take over',
  ],
  ['failover', 'sentinel', 'postgresql', 'redis-1', { kind: 'kill', nodes: 'primary' }],
  ['failover', 'sentinel', undefined, 'redis-1', LOSES_DATA],
] as const)(
  'spares the data in a %s on %s, with the data in %s and the lock in %s',
  (fault, on, data, barrier, spec) => {
    const service = serviceOn(on, data, on === 'other' ? COMMANDS : undefined);
    expect(
      faultFor(fault, { ...TARGETS, service, fewestServers: on, barriers: [barrier] }),
    ).toEqual(spec);
  },
);

it.each([
  ['restart', 'other', 'db', { kind: 'kill', nodes: 'db' }],
  ['failover', 'postgresql', 'postgres-1', { kind: 'kill', nodes: 'primary', how: 'stop' }],
] as const)(
  'tries a %s on %s if the SQL server %s has both lock and data',
  (fault, on, node, spec) => {
    const profile = { ...profileOf([place('statement', { node })]), sqlServers: [node] };
    const service = serviceOn(on, undefined, on === 'other' ? COMMANDS : undefined);
    expect(faultFor(fault, { profile, service, fewestServers: on, barriers: [node] })).toEqual(
      spec,
    );
  },
);

it('moves the clock past the end of a long lease', () => {
  const profile = { ...TARGETS.profile, lease: 90_000 };
  expect(faultFor('clock-jump', { ...TARGETS, profile })).toMatchObject({ by: 180_000 });
});

const failingServersOf = (on: TopologyKind, data: string, places: readonly CallQuery[]) => {
  const service = serviceOn(on, data);
  const sqlServers = [data === 'redis' ? 'postgres-1' : 'data'];
  const profile = profileOf(places, { sqlServers });
  const barriers = places.map(({ node }) => node);
  const injections = injectionsOf('failover', { service, profile, fewestServers: on, barriers });
  return typeof injections === 'string'
    ? injections
    : injections.map(({ failing }) => failing?.name);
};

it('fails over each server that has a lock', () => {
  const locks = [place('lock', { node: 'redis-6' }), place('lock', { takesLock: 'session' })];
  expect(failingServersOf('managed', 'postgresql', locks)).toEqual(['managed', 'data']);
  expect(failingServersOf('single', 'postgresql', locks)).toContain('no replica');
});

it('takes the wait for a row for no lock', () => {
  expect(failingServersOf('managed', 'postgresql', [place('lock')])).toContain('found no lock');
  const places = [place('lock', { node: 'postgres-1' }), place('lock')];
  expect(failingServersOf('postgresql-single', 'redis', places)).toEqual(['data']);
});
