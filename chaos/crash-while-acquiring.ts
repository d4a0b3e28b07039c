/**
 * A contender dies while it acquires the lock. The keys that it has set must expire by themselves.
 */
import { defineScenario, holds, type Story, unavailable } from '../src/index.ts';
import { DEAD_OWNER } from './broken-locks.ts';
import { A_ASKS, takingTurns } from './story-parts.ts';

const story: Story = {
  workload: { ...takingTurns(4, 1_500), waiting: ['c1'], roles: { c1: { hold: [1_000, 1_000] } } },
  steps: [
    { name: 'turns', when: { on: 'gate', gate: 'acquire', after: 3 }, keep: ['c2', 'c3', 'c4'] },
    // c1 gets no answers, so it stops after its first command.
    {
      name: 'hold',
      when: { on: 'previous' },
      inject: { kind: 'hold-replies', nodes: 'all', from: 'c1' },
    },
    A_ASKS,
    {
      name: 'kill',
      when: { on: 'key', nodes: 'all', state: 'present' },
      inject: { kind: 'kill-contender', contender: 'c1' },
    },
    { name: 'whole', when: { on: 'previous' }, heal: ['hold'] },
  ],
  recovery: { grants: 3, within: 15_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('the key has its TTL from the start'),
};

/**
 * A lock on PostgreSQL or ZooKeeper may need several replies before its row or node is there, so
 * they are only delayed.
 */
const withLateReplies: Story = {
  ...story,
  steps: story.steps.map((step) =>
    step.name === 'hold'
      ? { ...step, inject: { kind: 'latency', nodes: 'all', from: 'c1', latency: 150 } }
      : step,
  ),
};

export default defineScenario({
  name: 'crash-while-acquiring',
  sentence: 'An instance is killed just after its key has been set.',
  story:
    'c1 is killed as soon as its key is set, before it gets the reply. ' +
    'With SET NX PX the key has its TTL from the start, and the other instances wait until it expires. ' +
    'If the TTL is set by a second command, the key never expires, and the lock is blocked for good.',
  sources: ['https://github.com/redis/redis-py/issues/818'],
  locks: ['single', 'redlock'],
  stories: {
    single: story,
    independent: story,
    'postgresql-single': withLateReplies,
    'zookeeper-single': {
      ...withLateReplies,
      workload: { ...story.workload, ttl: 3_000 },
      expect: holds('a node is deleted when the session that created it ends'),
    },
  },
  broken: [
    {
      lock: 'single-setnx-pexpire',
      expect: unavailable('an orphaned key without a TTL never expires'),
    },
    DEAD_OWNER,
  ],
});
