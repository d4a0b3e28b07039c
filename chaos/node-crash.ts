/** Nodes die during a hold. If they are a minority, the lock keeps working. If they are a majority, it is unavailable, which is safe. */
import { defineScenario, holds, type Story, unavailable, violates, wherever } from '../src/index.ts';

const workload = { contenders: 3, ttl: 1_500, hold: [40, 80], think: [20, 60], retry: [20, 60] } as const;
const broken = [{ lock: 'always-granted', expect: violates('mutual-exclusion:split-brain', 'everybody is told yes') }] as const;
const sources = ['https://redis.io/docs/latest/develop/use/patterns/distributed-locks/', 'https://antirez.com/news/101'];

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
  expect: holds('at least one of the three nodes that are left remembers, and two are no majority'),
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
    { name: 'turns', when: { on: 'event', type: 'exit', count: 5 }, limit: 20_000, heal: ['crash'] },
  ],
  recovery: { grants: 3, within: 10_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('the two that are left decide together'),
});

/** A contender in the queue counts as refused when it gives up. That must happen during the hold. */
const oneInLineDies: Story = { ...oneDies('a replica', 1_500), options: { wait: '100' } };

/** Kills the server that granted the lock, long enough for the others to notice. By default a session of Consul ends with the server on which it was created. */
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
  expect: unavailable('no majority is left to grant it'),
});

export default [
  defineScenario({
    name: 'node-crash-minority',
    sentence: 'A minority of nodes dies under a holder, and the lock goes on.',
    story:
      'Two of five nodes are killed while somebody holds the lock. At least one of the other three remembers, ' +
      'so nobody else gets a majority until it is released; then the three go on granting. On etcd, ZooKeeper and Consul one of three is killed.',
    sources,
    locks: ['redlock'],
    stories: { independent: minority, ...wherever(['consensus'], oneInLineDies), consul: granterDies },
    broken: [
      ...broken,
      { lock: 'redlock-all-votes', expect: unavailable('two nodes are dead, and it wants the votes of all') },
      {
        lock: 'consul-node-checks',
        expect: violates('mutual-exclusion:split-brain', 'its session has ended with the server that granted it', [
          'mutual-exclusion:overrun',
        ]),
      },
    ],
  }),
  defineScenario({
    name: 'node-crash-majority',
    sentence: 'A majority of nodes dies, and nobody gets the lock until they are back.',
    story:
      'Most of the nodes, or the only one, are killed while somebody holds the lock, and stay dead. ' +
      'Nobody can get it any more: a lock that is refused is safe, and of no use.',
    sources,
    locks: ['single', 'redlock'],
    stories: {
      ...wherever(['sole-server', 'protocol'], majority('all', 3_000), { except: ['zookeeper-single'] }),
      ...wherever(['consensus'], majority('majority', 3_000)),
      single: majority('all'),
      independent: majority('majority'),
      'postgresql-single': majority('all'),
    },
    broken,
  }),
];
