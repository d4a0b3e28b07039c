/**
 * A contender dies in the queue. The lock is blocked until its entry is gone, and then goes to the
 * next.
 */
import {
  defineScenario,
  holds,
  mayViolate,
  type Story,
  unavailable,
  violates,
  wherever,
} from '../src/index.ts';
import { oneHolder } from './story-parts.ts';

/** `holdTime` is the length of the first hold, during which the lease is extended. */
const story = (ttl: number, holdTime: number, waits: number): Story => ({
  needs: ['queue', ...(holdTime > ttl ? (['renewal'] as const) : [])],
  // The others keep waiting in the queue.
  options: { wait: '20000' },
  workload: oneHolder(
    ttl,
    {
      hold: [holdTime, holdTime],
      ...(holdTime > ttl && { extend: { every: ttl / 5, onRefusal: 'stay' } }),
    },
    ['c2', 'c3'],
  ),
  steps: [
    { name: 'line', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
    { name: 'behind', when: { on: 'previous', plus: 500 }, let: ['c3'] },
    {
      name: 'dies',
      when: { on: 'previous', plus: 500 },
      inject: { kind: 'kill-contender', contender: 'c2' },
    },
    { name: 'left', when: { on: 'event', type: 'exit', by: 'c1' }, limit: 20_000, let: [] },
  ],
  recovery: { grants: 2, within: waits },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('the entry expires with its lease, and the next waiter checks the queue again'),
});

const sources = [
  'https://github.com/redisson/redisson/issues/4595',
  'https://github.com/redisson/redisson/issues/2099',
];

export default [
  defineScenario({
    name: 'waiter-dies',
    sentence: 'A waiter dies in the queue, and another waits behind it.',
    story:
      'A holds the lock, B and C wait in the queue, and B is killed. When A leaves, the dead instance is next. ' +
      "C gets the lock once B's entry has expired with its lease or its session. If entries never expire, the lock is blocked for good.",
    sources,
    locks: ['etcd-queue', 'etcd-service', 'zookeeper'],
    stories: {
      single: story(4_000, 2_500, 20_000),
      etcd: story(4_000, 2_500, 12_000),
      ...wherever(['sole-server', 'queues'], story(4_000, 2_500, 12_000)),
    },
    broken: [
      {
        lock: 'etcd-long-lease',
        expect: unavailable('the entry of the dead waiter lasts for an hour'),
      },
    ],
  }),
  defineScenario({
    name: 'waiter-dies-early',
    sentence: 'A waiter dies in the queue, and its entry expires before the holder leaves.',
    story:
      "As waiter-dies, but A extends its lease and outlasts B's entry. C's predecessor disappears, but it was not the holder. " +
      'C must check the queue again.',
    sources,
    locks: ['etcd-queue', 'etcd-service', 'zookeeper'],
    stories: {
      etcd: story(3_000, 8_000, 12_000),
      ...wherever(['sole-server', 'queues'], story(3_000, 8_000, 12_000)),
    },
    expect: {
      'etcd-service': mayViolate(
        [
          'mutual-exclusion:expired-grant',
          'grant',
          'grant:lost-place',
          'ledger',
          'continuity',
          'release',
        ],
        "before 3.5 the server grants the lock although the waiter's lease has expired",
      ),
    },
    broken: [
      {
        lock: 'etcd-trusts-the-one-before',
        expect: violates(
          'mutual-exclusion:split-brain',
          'it enters when its predecessor disappears, although that was only a waiter',
          ['fencing', 'ledger', 'continuity', 'release'],
        ),
      },
    ],
  }),
];
