/** A contender dies in the queue. The lock is blocked until its entry is gone, and then goes to the next. */
import { defineScenario, holds, mayViolate, type Story, unavailable, violates, wherever } from '../src/index.ts';

/** `stays`: the length of the first hold, during which the lease is extended. */
const story = (ttl: number, stays: number, waits: number): Story => ({
  needs: ['queue', ...(stays > ttl ? (['renewal'] as const) : [])],
  // The others keep waiting in the queue.
  options: { wait: '20000' },
  workload: {
    contenders: 3,
    ttl,
    hold: [60, 120],
    think: [20, 60],
    retry: [20, 60],
    waiting: ['c2', 'c3'],
    roles: { c1: { attempts: 1, hold: [stays, stays], ...(stays > ttl && { extend: { every: ttl / 5, onRefusal: 'stay' } }) } },
  },
  steps: [
    { name: 'line', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
    { name: 'behind', when: { on: 'previous', plus: 500 }, let: ['c3'] },
    { name: 'dies', when: { on: 'previous', plus: 500 }, inject: { kind: 'kill-contender', contender: 'c2' } },
    { name: 'left', when: { on: 'event', type: 'exit', by: 'c1' }, limit: 20_000, let: [] },
  ],
  recovery: { grants: 2, within: waits },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('its place ends with its lease, and the next one looks who is before it'),
});

const sources = ['https://github.com/redisson/redisson/issues/4595', 'https://github.com/redisson/redisson/issues/2099'];

export default [
  defineScenario({
    name: 'waiter-dies',
    sentence: 'One dies that stands in line, and another waits behind it.',
    story:
      'A holds, B and C stand in line, and B is killed. A leaves, and it is the turn of somebody who is dead: C gets the lock when the place of B has ended, ' +
      'with its lease or its session. Where such a place never ends, nobody gets the lock again.',
    sources,
    locks: ['etcd-queue', 'etcd-service', 'zookeeper'],
    stories: {
      single: story(4_000, 2_500, 20_000),
      etcd: story(4_000, 2_500, 12_000),
      ...wherever(['sole-server', 'queues'], story(4_000, 2_500, 12_000)),
    },
    broken: [{ lock: 'etcd-long-lease', expect: unavailable('the place of the dead one lasts for an hour') }],
  }),
  defineScenario({
    name: 'waiter-dies-early',
    sentence: 'One dies that stands in line, and its place ends before the holder leaves.',
    story:
      'As waiter-dies, but A extends its lease and stays for longer than the place of B lasts. The one before C is gone then, and that was not the holder: ' +
      'C must look who is before it now.',
    sources,
    locks: ['etcd-queue', 'etcd-service', 'zookeeper'],
    stories: {
      etcd: story(3_000, 8_000, 12_000),
      ...wherever(['sole-server', 'queues'], story(3_000, 8_000, 12_000)),
    },
    expect: {
      'etcd-service': mayViolate(
        ['mutual-exclusion:expired-grant', 'grant', 'ledger', 'continuity', 'release'],
        'before 3.5 the server says yes although the lease has ended in line',
      ),
    },
    broken: [
      {
        lock: 'etcd-trusts-the-one-before',
        expect: violates('mutual-exclusion:split-brain', 'only another waiter has gone, and it takes that for its turn', [
          'fencing',
          'ledger',
          'continuity',
          'release',
        ]),
      },
    ],
  }),
];
