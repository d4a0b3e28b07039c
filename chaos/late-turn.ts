/**
 * A contender waits in the queue for longer than its lease. Its entry is gone, and it may not
 * notice.
 */
import { defineScenario, holds, mayViolate, violates } from '../src/index.ts';
import { takingTurns } from './story-parts.ts';

export default defineScenario({
  name: 'late-turn',
  sentence: 'Two instances wait in the queue for longer than their leases.',
  story:
    'A holds the lock for a while, and B and C wait behind it. ' +
    'B is stopped for a while, so its lease expires before its turn, and its queue entry with it. So does that of C, unless C renews it. ' +
    'A waiter that does not check its own entry again enters anyway, beside the next in the queue.',
  sources: [
    'https://github.com/etcd-io/etcd/issues/11456',
    'https://jepsen.io/analyses/etcd-3.4.3',
  ],
  locks: ['etcd-queue', 'etcd-service'],
  stories: {
    etcd: {
      needs: ['queue', 'renewal'],
      options: { wait: '20000' },
      workload: {
        ...takingTurns(3, 2_000, [300, 400]),
        waiting: ['c2', 'c3'],
        roles: {
          c1: { attempts: 1, hold: [6_500, 6_500], extend: { every: 400, onRefusal: 'stay' } },
        },
      },
      steps: [
        { name: 'line', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2', 'c3'] },
        // A real client renews its lease while it waits, unless it is stopped.
        {
          name: 'stop',
          when: { on: 'previous', plus: 1_000 },
          inject: { kind: 'stop-contender', contender: 'c2' },
        },
        { name: 'go-on', when: { on: 'previous', plus: 4_500 }, heal: ['stop'] },
        { name: 'turns', when: { on: 'event', type: 'exit', count: 3 }, limit: 30_000, let: [] },
      ],
      recovery: { grants: 2, within: 10_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: holds('waiters renew their leases, and check their entries again'),
    },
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
      'before 3.5 the server grants the lock although the lease has expired',
    ),
  },
  broken: [
    {
      lock: 'etcd-one-lease',
      expect: violates(
        'mutual-exclusion:split-brain',
        'etcd identifies the owner of a lock by its lease',
        [
          'mutual-exclusion:chained',
          'mutual-exclusion:overrun',
          'fencing',
          'release',
          'ledger',
          'continuity',
        ],
      ),
    },
    {
      lock: 'etcd-blind-turn',
      expect: violates('mutual-exclusion:expired-grant', 'the leases expired in the queue', [
        'grant',
        'fencing',
        'ledger',
        'continuity',
        'release',
      ]),
    },
  ],
});
