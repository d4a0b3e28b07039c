/** WAIT does not prevent the loss: Sentinel may promote a replica without the key. */
import { defineScenario, holds, type Servers, type Story } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { lostWithPrimary } from './failover.ts';
import { THROUGH_FAILOVER } from './story-parts.ts';

/** redis-7 lags behind, but Sentinel prefers it: the priority counts more than the offset. */
const servers: Servers = { nodes: { 'redis-7': { 'replica-priority': '10' } } };
const sources = [
  'https://redis.io/docs/latest/commands/wait/#consistency-and-wait',
  'https://github.com/redisson/redisson/issues/5256',
];

const one: Story = {
  ...lostWithPrimary(
    { to: ['redis-7'] },
    'WAIT confirmed one replica, and the other one was promoted',
  ),
  needs: ['WAIT'],
  servers,
  options: { wait: '1' },
};

const all: Story = {
  needs: ['WAIT'],
  servers,
  options: { wait: '2', waitTimeout: '300' },
  workload: THROUGH_FAILOVER,
  steps: [
    {
      name: 'cut',
      when: { on: 'gate', gate: 'acquire', after: 2 },
      limit: 30_000,
      inject: { kind: 'cut-replication', to: ['redis-7'] },
    },
    {
      name: 'cut-other',
      when: { on: 'event', type: 'invoke', count: 6 },
      limit: 30_000,
      inject: { kind: 'cut-replication', to: ['redis-8'] },
    },
    // A lock that ignores WAIT enters now. Its first holder may have been confirmed before the cut.
    {
      name: 'kill',
      when: { on: 'event', type: 'enter', count: 2 },
      atLatest: 5_000,
      refusable: true,
      inject: { kind: 'kill', nodes: 'primary' },
    },
    { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 50_000 },
  ],
  // The old primary must become a replica first, and sentinels may be in TILT for 30 s.
  recovery: { grants: 2, within: 90_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('the lock is refused if too few replicas confirm it'),
};

export default [
  defineScenario({
    name: 'failover-wait',
    sentence: 'A lock that waits for one replica, and the other one is promoted.',
    story:
      'The lock is granted only after WAIT reports that one replica has the key. The other replica lags, and has the better priority. ' +
      'The primary dies, and Sentinel promotes the replica without the key. WAIT has not helped.',
    sources,
    locks: ['sentinel'],
    stories: { sentinel: one },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'failover-wait-all',
    sentence: 'A lock that waits for all replicas, and is refused while one lags.',
    story:
      'As failover-wait, but the lock needs both replicas. WAIT reports only one, so the attempt fails and is rolled back. ' +
      'This is safe, but the lock is unavailable while a replica lags. Before the primary dies, the other replica is cut off too. A lock that enters then ignores WAIT.',
    sources,
    locks: ['sentinel'],
    stories: { sentinel: all },
    broken: [ALWAYS_GRANTED],
  }),
];
