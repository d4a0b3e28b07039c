/**
 * The node with the lock dies. Under Sentinel a replica without the key may take over. With Redlock
 * the other nodes still have their keys.
 */
import {
  defineScenario,
  type FaultSpec,
  holds,
  type Story,
  violates,
  wherever,
} from '../src/index.ts';
import { ALWAYS_GRANTED, BLIND_TAKE_BACK } from './broken-locks.ts';
import { THROUGH_FAILOVER, takingTurns } from './story-parts.ts';

/**
 * `holdTime` is how long the holder is detained if no other contender gets the lock. It is long
 * enough for a new leader to refuse another contender.
 */
const leaderKilled = (ttl: number, holdTime: number): Story => ({
  workload: takingTurns(3, ttl, [80, 160]),
  steps: [
    {
      name: 'kill',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'another-exit', atMost: holdTime },
      inject: { kind: 'kill', nodes: 'primary' },
    },
    { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 20_000 },
    { name: 'turns', when: { on: 'event', type: 'exit', count: 3 }, limit: 20_000, heal: ['kill'] },
  ],
  recovery: { grants: 2, within: 15_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('an instance gets the lock only after a majority of the members has stored it'),
});

/**
 * The lock is taken while replication is cut, and then its server dies. `cut` gives the direction
 * and the replicas.
 */
export const lostWithPrimary = (cut: Omit<FaultSpec, 'kind'>, why: string): Story => ({
  workload: THROUGH_FAILOVER,
  steps: [
    {
      name: 'cut',
      when: { on: 'gate', gate: 'acquire', after: 2 },
      limit: 30_000,
      inject: { kind: 'cut-replication', ...cut },
    },
    {
      name: 'kill',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'another-exit', atMost: 55_000 },
      limit: 30_000,
      inject: { kind: 'kill', nodes: 'primary' },
    },
    { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 50_000 },
  ],
  recovery: { grants: 2, within: 30_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: violates('mutual-exclusion:split-brain', why),
});

const notReplicated: Story = {
  ...lostWithPrimary({}, 'replication is asynchronous, so a promoted replica may lack the key'),
  // For `redlock-on-cluster`. An attempt that times out on a slow machine may leave a key without
  // an owner until the lease ends.
  options: { nodeTimeout: '2000' },
};

export default defineScenario({
  name: 'failover',
  sentence: 'The node that holds the lock dies, and another takes its place.',
  story:
    'Sentinel, Redis Cluster and a managed Redis: the lock is taken on the primary while replication is cut. ' +
    'The primary is killed, and the promoted replica does not have the key. ' +
    'Redlock: two of the five nodes that voted for the holder are killed. ' +
    'At least one of the other three has the key, and two nodes are not a majority. ' +
    'etcd, ZooKeeper and Consul: the leader is killed, and the remaining members elect one that has the lock. ' +
    'PostgreSQL: as with Sentinel, but an operator must promote the standby.',
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#why-failover-based-implementations-are-not-enough',
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
    'https://antirez.com/news/101',
  ],
  locks: ['sentinel', 'redlock'],
  stories: {
    sentinel: notReplicated,
    managed: notReplicated,
    cluster: notReplicated,
    independent: {
      workload: takingTurns(3, 1_500, [80, 160]),
      steps: [
        {
          name: 'crash',
          when: { on: 'event', type: 'enter' },
          detain: { gate: 'exit', until: 'another-exit', atMost: 900 },
          inject: { kind: 'kill', nodes: 'minority of votes' },
        },
        // Nodes that restart empty must stay down until all leases that they granted have ended.
        { name: 'return', when: { on: 'previous', plus: 'ttl' }, heal: ['crash'] },
      ],
      recovery: { grants: 2, within: 5_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: holds('at least one of the three remaining nodes has the key'),
    },
    ...wherever(['consensus'], leaderKilled(8_000, 6_000)),
    zookeeper: { ...leaderKilled(8_000, 6_000), options: { wait: '100' } },
    consul: leaderKilled(20_000, 9_000),
    // The old primary stays down, since it would restart as a second primary.
    postgresql: {
      workload: takingTurns(3, 20_000, [80, 160]),
      steps: [
        {
          name: 'cut',
          when: { on: 'gate', gate: 'acquire', after: 2 },
          inject: { kind: 'cut-replication' },
        },
        {
          name: 'kill',
          when: { on: 'event', type: 'enter' },
          detain: { gate: 'exit', until: 'another-exit', atMost: 18_000 },
          inject: { kind: 'kill', nodes: 'primary' },
        },
        { name: 'takeover', when: { on: 'previous' }, inject: { kind: 'planned-failover' } },
        { name: 'promotion', when: { on: 'previous' }, await: 'promotion' },
      ],
      recovery: { grants: 2, within: 10_000, unhealed: true },
      coverage: { faultsMeetLiveLock: ['cut', 'kill'] },
      expect: violates(
        'mutual-exclusion:split-brain',
        'the standby has neither the sessions of the old primary nor the data that was not replicated',
      ),
    },
  },
  expect: {
    // The repeated token may go to an attempt that has timed out, and then no holder gets it.
    'cluster-fenced': violates(
      'mutual-exclusion:split-brain',
      'the promoted replica lacks the key and the last increment, and issues the same token again',
      'fencing',
    ),
    'postgres-row': violates(
      'mutual-exclusion:split-brain',
      'the standby has no open transactions, and may lack the last commit',
      'ledger',
    ),
  },
  broken: [
    ALWAYS_GRANTED,
    {
      lock: 'redlock-on-cluster',
      expect: violates(
        'mutual-exclusion:split-brain',
        'its only vote is that of the master that dies',
      ),
    },
    BLIND_TAKE_BACK,
  ],
});
