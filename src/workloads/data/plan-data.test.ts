import { expect, it } from 'vitest';
import type { CallProfile } from '../../model/data.ts';
import type { DataService } from './data-service.ts';
import { casesAt, faultFor } from './plan-data.ts';

const READ = { node: 'db', shape: 'SELECT stock 0a0a0a', count: 1 };
const WRITE = { node: 'db', shape: 'UPDATE stock 0b0b0b', count: 1, writes: true };
const calls = {
  requests: [READ, WRITE, { ...WRITE, followedBy: 'COMMIT' }],
  restores: true,
} as unknown as CallProfile;

it.each([
  ['single', 'postgresql', 'redis-1', { kind: 'kill', nodes: 'all' }],
  ['sentinel', 'postgresql', 'redis-1', { kind: 'kill', nodes: 'all' }],
  ['single', 'postgresql', 'data', "its only lock is in the data's own server"],
  ['single', undefined, 'redis-1', "the data's own server would lose writes"],
  ['other', undefined, 'cache', { kind: 'kill', nodes: 'cache' }],
  ['other', undefined, 'db', "the data's own server would lose writes"],
])(
  'restarts no server for its data: on %s, with the data in %s and the lock in %s',
  (on, data, barrier, fault) => {
    expect(
      faultFor('restart', {
        service: { on, source: { data } } as DataService,
        fewestServers: on === 'other' ? on : 'single',
        calls,
        barriers: [barrier],
      }),
    ).toEqual(fault);
  },
);

it('tries writes first', () => {
  expect(casesAt('race', calls.requests, calls).map(({ name }) => name)).toEqual([
    'race-at-2-update-stock',
    'race-at-3-commit',
    'race-at-1-select-stock',
  ]);
});

it('gives each trial fresh servers where the data cannot be restored', () => {
  expect(casesAt('race', [READ], { ...calls, restores: false })).toMatchObject([
    { isAlone: true, isCold: true },
  ]);
});
