/**
 * A node's wall clock jumps, because of NTP or by hand. Keys expire by the wall clock, so the node
 * forgets a running lease.
 */
import { defineScenario, holds, type Step, type Story, violates } from '../src/index.ts';
import { ALWAYS_GRANTED, ONE_VOTE } from './broken-locks.ts';
import {
  A_ASKS,
  B_ASKS,
  B_HAS_TRIED,
  BARE_MAJORITY,
  faultAfterGrant,
  lostIn,
  oneGrant,
  PATIENT,
} from './story-parts.ts';

const JUMP = 60_000;

const jump = (nodes: string | readonly string[], by = JUMP, atMost = 3_000): Step => ({
  name: 'jump',
  when: { on: 'event', type: 'enter', by: 'c1' },
  detain: { gate: 'exit', until: 'another-exit', atMost },
  inject: { kind: 'step-clock', nodes, by },
});

const story = (steps: readonly Step[], expect: Story['expect']): Story => ({
  options: PATIENT,
  ...faultAfterGrant('jump', 4_000, steps, expect),
});

const sources = [
  'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#using-time-to-solve-consensus',
  'https://antirez.com/news/101',
  'https://github.com/valkey-io/valkey/issues/2651',
];
const forgets = 'the key expires early on the node whose clock jumped';

export default [
  defineScenario({
    name: 'clock-jump',
    sentence: 'The clock of one node jumps forward, and the holder has a bare majority.',
    story:
      'A holds the lock on nodes 1, 2 and 3. The wall clock of node 3 jumps a minute forward, as in a step of NTP, so the key expires there. ' +
      'B gets nodes 3, 4 and 5. On one Redis, and for a lease on PostgreSQL, the jump alone is enough. ' +
      'etcd, ZooKeeper and Consul use a monotonic clock.',
    sources,
    locks: ['single', 'redlock'],
    stories: {
      independent: lostIn(
        story(
          [BARE_MAJORITY, A_ASKS, jump(['redis-3']), B_ASKS],
          violates('mutual-exclusion:split-brain', forgets),
        ),
      ),
      single: lostIn(
        story(
          [A_ASKS, jump(['redis-1']), B_ASKS],
          violates('mutual-exclusion:split-brain', forgets),
        ),
      ),
      // etcd's clock is only known in whole seconds, so the proof takes longer.
      etcd: {
        ...story(
          [A_ASKS, jump('primary', JUMP, 9_000), B_ASKS, B_HAS_TRIED],
          holds('leases of etcd expire late rather than early'),
        ),
        workload: oneGrant(10_000),
      },
      'postgresql-single': {
        ...story(
          [A_ASKS, jump('postgres-1'), B_ASKS, B_HAS_TRIED],
          violates('mutual-exclusion:split-brain', forgets),
        ),
        expectOf: { session: holds('a session does not depend on a clock') },
      },
      'consul-single': story(
        [A_ASKS, jump('consul-0'), B_ASKS, B_HAS_TRIED],
        holds('sessions expire by a monotonic clock'),
      ),
      'zookeeper-single': story(
        [A_ASKS, jump('zookeeper-0'), B_ASKS, B_HAS_TRIED],
        holds('sessions expire by a monotonic clock'),
      ),
    },
    broken: [ONE_VOTE],
  }),
  defineScenario({
    name: 'clock-jump-minority',
    sentence: 'The clocks of two nodes jump forward, and the holder has all five.',
    story:
      'A holds the lock on all five nodes. The clocks of two jump, and the key expires there. ' +
      'Three nodes still have it, so B gets no majority. A jump is harmless if the holder has votes to spare.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: story(
        [A_ASKS, jump(['redis-1', 'redis-2']), B_ASKS, B_HAS_TRIED],
        holds('three of five nodes still have the key'),
      ),
    },
    broken: [ONE_VOTE],
  }),
  defineScenario({
    name: 'clock-jump-majority',
    sentence: 'The clocks of three nodes jump forward.',
    story:
      'A holds the lock on all five nodes. The clocks of three jump, as when they share a faulty time server. B gets those three.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: lostIn(
        story(
          [A_ASKS, jump(['redis-1', 'redis-2', 'redis-3']), B_ASKS],
          violates('mutual-exclusion:split-brain', 'the key expires early on a majority'),
        ),
      ),
    },
    broken: [ONE_VOTE],
  }),
  defineScenario({
    name: 'clock-jump-backward',
    sentence: 'The clocks of a majority jump backward, and the holder dies.',
    story:
      'The clocks of three nodes jump three seconds back, and the holder A is killed. ' +
      'Its key lives three seconds longer on these nodes. The only effect is that B waits longer than the lease.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: {
        options: { nodeTimeout: '300' },
        workload: oneGrant(1_000),
        steps: [
          A_ASKS,
          {
            name: 'jump',
            when: { on: 'event', type: 'enter', by: 'c1' },
            detain: { gate: 'exit', until: 'exit of c2', atMost: 900 },
            inject: { kind: 'step-clock', nodes: 'majority', by: -3_000 },
          },
          B_ASKS,
          {
            name: 'tried',
            when: { on: 'event', type: 'invoke', by: 'c2', count: 3 },
            inject: { kind: 'kill-contender', contender: 'c1' },
          },
          { name: 'waited', when: { on: 'event', type: 'exit', by: 'c2' }, limit: 15_000, let: [] },
          // Healing makes the clocks jump forward, so no contender may hold the lock then.
          { name: 'right', when: { on: 'gate', gate: 'acquire', after: 0 }, heal: ['jump'] },
        ],
        recovery: { grants: 2, within: 8_000 },
        coverage: { faultsMeetLiveLock: ['jump'] },
        expect: holds('a key that expires late only delays the next holder'),
      },
    },
    broken: [ALWAYS_GRANTED],
  }),
];
