/**
 * Contenders reach different nodes. Without a majority there must be no grant, even if only one
 * direction is cut.
 */
import { defineScenario, holds, type Step, type Story, violates } from '../src/index.ts';
import { BLIND_TAKE_BACK } from './broken-locks.ts';
import { oneHolder, takingTurns } from './story-parts.ts';

const ALL = ['redis-1', 'redis-2', 'redis-3', 'redis-4', 'redis-5'] as const;

/** The partition drops all data in both directions, and leaves connections open. */
const sees = (contender: string, nodes: readonly string[], all: readonly string[] = ALL): Step => ({
  name: `apart-${contender}`,
  when: { on: 'previous' },
  inject: {
    kind: 'cut',
    nodes: all.filter((name) => !nodes.includes(name)),
    from: contender,
    direction: 'both',
  },
});

const workload = (waiting: readonly string[]): Story['workload'] => ({
  ...takingTurns(waiting.length, 2_000),
  waiting,
});

/** The leader and the holder are on one side, all others on the other. */
const leaderApart: Story = {
  options: { timeout: '300' },
  workload: oneHolder(3_000, { hold: [8_000, 8_000], extend: { every: 500, onRefusal: 'leave' } }, [
    'c2',
    'c3',
  ]),
  steps: [
    {
      name: 'stays',
      when: { on: 'event', type: 'enter', by: 'c1' },
      inject: { kind: 'cut', nodes: 'replicas', from: 'c1', direction: 'both' },
    },
    { name: 'apart', when: { on: 'previous' }, inject: { kind: 'isolate-primary' } },
    { name: 'all', when: { on: 'previous' }, let: ['c2', 'c3'] },
    { name: 'turns', when: { on: 'event', type: 'exit', count: 4 }, limit: 40_000, let: [] },
  ],
  recovery: { grants: 2, within: 20_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('a leader without followers cannot renew a lease after the lock has passed on'),
};

/**
 * The holder's session lasts until the others have a new leader, and have refused a contender. A
 * new leader restarts the timeout of all sessions. A holder that does not learn of its expired
 * session stays until another contender has entered.
 */
const leaderApartInLine: Story = {
  ...leaderApart,
  options: { wait: '100' },
  workload: oneHolder(8_000, {}, ['c2', 'c3']),
  steps: leaderApart.steps.map((step) =>
    step.name === 'stays'
      ? { ...step, detain: { gate: 'exit', until: 'another-exit', atMost: 25_000 } }
      : step,
  ),
};

const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#retry-on-failure',
];

export default [
  defineScenario({
    name: 'partition',
    sentence: 'Instances reach different nodes, and none reaches a majority.',
    story:
      'c1 reaches nodes 1 and 2, c2 reaches 3 and 4, and c3 reaches 5. No instance has a majority, so none enters. ' +
      'If all have rolled back their partial grants, one enters as soon as the partition heals. ' +
      'On etcd and ZooKeeper the leader and the holder are cut off from the other members, which elect a new leader.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: {
        workload: workload(['c1', 'c2', 'c3']),
        steps: [
          sees('c1', ['redis-1', 'redis-2']),
          sees('c2', ['redis-3', 'redis-4']),
          sees('c3', ['redis-5']),
          { name: 'all', when: { on: 'previous' }, let: ['c1', 'c2', 'c3'] },
          { name: 'tried', when: { on: 'previous', plus: 800 }, let: [] },
        ],
        recovery: { grants: 3, within: 5_000 },
        coverage: { faultsMeetLiveLock: false },
        expect: holds('no instance has a majority'),
      },
      etcd: leaderApart,
      zookeeper: leaderApartInLine,
    },
    broken: [
      {
        lock: 'zookeeper-untold',
        expect: violates(
          'mutual-exclusion:overrun',
          'its session has expired, and the holder is not notified',
        ),
      },
      {
        lock: 'redlock-two-votes',
        expect: violates('mutual-exclusion:split-brain', 'c1 and c2 have two nodes each'),
      },
    ],
  }),
  defineScenario({
    name: 'partition-asymmetric',
    sentence: 'An instance reaches every node, but gets replies from only two.',
    story:
      "c1's requests arrive at all five nodes, but only the replies of nodes 1 and 2 come back. c2 and c3 reach all nodes. " +
      'c1 has no majority of replies, and rolls back its attempt on all five.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: {
        workload: workload(['c1', 'c2', 'c3']),
        steps: [
          {
            name: 'deaf',
            when: { on: 'previous' },
            inject: {
              kind: 'cut',
              nodes: ['redis-3', 'redis-4', 'redis-5'],
              from: 'c1',
              direction: 'downstream',
            },
          },
          { name: 'all', when: { on: 'previous' }, let: ['c1', 'c2', 'c3'] },
          { name: 'turns', when: { on: 'event', type: 'exit', count: 8 }, limit: 15_000, let: [] },
        ],
        recovery: { grants: 3, within: 5_000 },
        coverage: { faultsMeetLiveLock: false },
        expect: holds('two replies are not a majority'),
      },
    },
    broken: [BLIND_TAKE_BACK],
  }),
  defineScenario({
    name: 'even-quorum',
    sentence: 'Four nodes, and each of two instances reaches two of them.',
    story:
      'An even split of four nodes leaves both sides without a majority, so neither instance enters: the fourth node adds no availability. ' +
      'If a lock accepts half of the nodes as a quorum, both enter.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: {
        servers: { independent: 4 },
        workload: workload(['c1', 'c2']),
        steps: [
          sees('c1', ['redis-1', 'redis-2'], ALL.slice(0, 4)),
          sees('c2', ['redis-3', 'redis-4'], ALL.slice(0, 4)),
          { name: 'both', when: { on: 'previous' }, let: ['c1', 'c2'] },
          { name: 'tried', when: { on: 'previous', plus: 600 }, let: [] },
        ],
        recovery: { grants: 3, within: 5_000 },
        coverage: { faultsMeetLiveLock: false },
        expect: holds('two of four are not a majority'),
      },
    },
    broken: [
      {
        lock: 'redlock-two-votes',
        expect: violates(
          'mutual-exclusion:split-brain',
          'it accepts half of the nodes as a quorum',
        ),
      },
    ],
  }),
];
