import { expect, it } from 'vitest';
import { place, profileOf, SERVICE, serviceOn } from '../service.fixture.ts';
import { type FaultTargets, faultFor } from './fault-specs.ts';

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

it.each([
  ['restart', 'single', 'postgresql', 'redis-1', { kind: 'kill', nodes: 'all' }],
  [
    'restart',
    'single',
    'postgresql',
    'data',
    'the test injects no faults into the server that stores your data',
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
