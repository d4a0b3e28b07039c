import { expect, it } from 'vitest';
import type { Application } from '../../../model/application.ts';
import { askedBy } from '../../../model/asked-by.ts';
import { faultsOf } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { waiterStory } from './waiter-story.ts';

const WORKER: Application = {
  callsWork: true,
  lease: 5_000,
  takeover: { kind: 'after', delay: 5_000 },
  takeoverLimit: 65_000,
  renews: true,
  interval: 500,
  longestHold: Number.POSITIVE_INFINITY,
  isLeader: false,
  handsOver: true,
  period: undefined,
};

/** The fault that the waiters get, or the reason why they get none. */
const faultOfWaiters = (changes: Partial<Application>, on: TopologyKind) => {
  const story = waiterStory({ ...WORKER, ...changes }, on);
  if ('why' in story) return story.inShort;
  // The kill of the holder must not make this an answer to "what if the holder dies".
  expect(askedBy(story, on)).toBeUndefined();
  return faultsOf(story)[0]?.kind;
};

it.each(['etcd', 'zookeeper-single', 'consul', 'other'] as const)('pauses waiters on %s', (on) => {
  expect(faultOfWaiters({}, on)).toBe('stop-contender');
});

it('closes the connection of a waiter that is blocked on the server', () => {
  const blocked = {
    lease: undefined,
    takeover: { kind: 'after', delay: 200 },
    waitsOnServer: true,
  } as const;
  expect(faultOfWaiters(blocked, 'postgresql')).toBe('refuse');
});

it.each([
  [{}, 'sentinel', /keep nothing on the servers/],
  [{ jobs: {} }, 'etcd', /wait for one lock/],
  [{ renews: false }, 'etcd', /is renewed/],
  [{ callsWork: false, longestHold: 300 }, 'etcd', /WORK_URL/],
] as const)('costs no run for %j on %s', (changes, on, reason) => {
  expect(faultOfWaiters(changes, on)).toMatch(reason);
});
