/**
 * Nodes die during a hold. If they are a minority, the lock keeps working. If they are a majority,
 * it is unavailable, which is safe.
 */
import {
  defineScenario,
  holds,
  type Story,
  unavailable,
  violates,
  wherever,
} from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { takingTurns } from './story-parts.ts';

const workload = takingTurns(3, 1_500, [40, 80]);
const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/',
  'https://antirez.com/news/101',
];

const minority: Story = {
  workload,
  steps: [
    {
      name: 'crash',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'done', atMost: 1_200 },
      inject: { kind: 'kill', nodes: 'minority of votes' },
    },
    { name: 'turns', when: { on: 'event', type: 'exit', count: 5 }, let: [] },
    // Nodes that restart empty must stay down until all leases that they granted have ended.
    { name: 'return', when: { on: 'previous', plus: 'ttl' }, heal: ['crash'] },
  ],
  recovery: { grants: 3, within: 5_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds(
    'at least one of the three remaining nodes has the key, and two are not a majority',
  ),
};

/** Members store their data on disk, so a restarted one may answer at once. */
const oneDies = (nodes: string, atMost: number): Story => ({
  workload: { ...workload, ttl: 3_000 },
  steps: [
    {
      name: 'crash',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'another-exit', atMost },
      inject: { kind: 'kill', nodes },
    },
    {
      name: 'turns',
      when: { on: 'event', type: 'exit', count: 5 },
      limit: 20_000,
      heal: ['crash'],
    },
  ],
  recovery: { grants: 3, within: 10_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('the two remaining members are a majority'),
});

/**
 * A contender in the queue counts as refused when it gives up. That must happen during the hold.
 */
const oneInLineDies: Story = { ...oneDies('a replica', 1_500), options: { wait: '100' } };

/**
 * Kills the server that granted the lock, long enough for the others to notice. By default a
 * session of Consul ends with the server on which it was created.
 */
const granterDies: Story = {
  ...oneDies('votes', 12_000),
  workload: { ...workload, ttl: 6_000, extend: { every: 500, onRefusal: 'stay' } },
};

const majority = (nodes: string, ttl = 1_500): Story => ({
  options: { timeout: '300' },
  workload: { ...workload, ttl },
  steps: [
    {
      name: 'crash',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'done', atMost: 1_200 },
      inject: { kind: 'kill', nodes },
    },
    { name: 'tried', when: { on: 'event', type: 'invoke', count: 8 }, let: [] },
  ],
  recovery: { grants: 1, within: 2_500, unhealed: true },
  coverage: { faultsMeetLiveLock: true },
  expect: unavailable('no majority is left to grant the lock'),
});

export default [
  defineScenario({
    name: 'node-crash-minority',
    sentence: 'A minority of nodes dies during a hold, and the lock keeps working.',
    story:
      'Two of five nodes are killed while the lock is held. ' +
      'At least one of the other three has the key, so no other instance gets a majority before the release. ' +
      'After that, the three nodes keep granting the lock. On etcd, ZooKeeper and Consul one of three is killed.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: minority,
      ...wherever(['consensus'], oneInLineDies),
      consul: granterDies,
    },
    broken: [
      ALWAYS_GRANTED,
      {
        lock: 'redlock-all-votes',
        expect: unavailable('it needs the votes of all nodes, and two are dead'),
      },
      {
        lock: 'consul-node-checks',
        expect: violates(
          'mutual-exclusion:split-brain',
          'its session has ended with the server that granted it',
          ['mutual-exclusion:overrun'],
        ),
      },
    ],
  }),
  defineScenario({
    name: 'node-crash-majority',
    sentence: 'A majority of nodes dies, and the lock is unavailable until they are back.',
    story:
      'Most of the nodes, or the only one, are killed while the lock is held, and stay down. No instance can get the lock any more. ' +
      'It is safe, but unavailable.',
    sources,
    locks: ['single', 'redlock'],
    stories: {
      ...wherever(['sole-server', 'protocol'], majority('all', 3_000), {
        except: ['zookeeper-single'],
      }),
      ...wherever(['consensus'], majority('majority', 3_000)),
      single: majority('all'),
      independent: majority('majority'),
      'postgresql-single': majority('all'),
    },
    broken: [ALWAYS_GRANTED],
  }),
];
