/**
 * Nodes are stopped, but their connections stay open. A lock must wait for each only until its
 * timeout, and continue with the others.
 */
import { defineScenario, holds, type Story, unavailable, wherever } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { B_ASKS, MUST_LEAVE_BY_ITSELF, oneHolder, takingTurns } from './story-parts.ts';

const workload = takingTurns(3, 1_500, [40, 80]);
const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#the-redlock-algorithm',
];

const minority: Story = {
  workload: { ...workload, extend: { every: 30, onRefusal: 'leave' } },
  steps: [
    {
      name: 'pause',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'done', atMost: 1_200 },
      inject: { kind: 'pause', nodes: 'minority of votes' },
    },
    { name: 'turns', when: { on: 'event', type: 'exit', count: 5 }, heal: ['pause'] },
  ],
  recovery: { grants: 3, within: 8_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('a majority answers'),
};

const leaderStops: Story = {
  workload: { ...workload, ttl: 5_000, extend: { every: 500, onRefusal: 'stay' } },
  steps: [
    {
      name: 'pause',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'done', atMost: 4_500 },
      inject: { kind: 'pause', nodes: 'primary' },
    },
    {
      name: 'turns',
      when: { on: 'event', type: 'exit', count: 5 },
      limit: 30_000,
      heal: ['pause'],
    },
  ],
  recovery: { grants: 3, within: 10_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('the other members elect a leader that has the lock'),
};

/**
 * On ZooKeeper contenders wait in a queue. Only one that gives up during the hold shows that the
 * lock was refused.
 */
const leaderStopsInLine: Story = {
  ...leaderStops,
  workload: { ...leaderStops.workload, hold: [200, 300] },
  options: { wait: '100' },
};

/** The holder cannot renew its lease until the only server continues. */
const onlyOneStops: Story = {
  workload: {
    ...oneHolder(3_000, { extend: { every: 500, onRefusal: 'stay' } }),
    hold: workload.hold,
  },
  steps: [
    {
      name: 'pause',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'exit of c2', atMost: 10_000 },
      inject: { kind: 'pause', nodes: 'all' },
    },
    B_ASKS,
    { name: 'back', when: { on: 'previous', plus: 'ttl' }, heal: ['pause'] },
    // Waits for c2, since c1 may have left during the pause, when its renewals failed.
    { name: 'over', when: { on: 'event', type: 'exit', by: 'c2' }, limit: 20_000, let: [] },
  ],
  recovery: { grants: 2, within: 20_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: MUST_LEAVE_BY_ITSELF,
};

const majority: Story = {
  workload,
  steps: [
    {
      name: 'pause',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'done', atMost: 1_200 },
      inject: { kind: 'pause', nodes: 'majority' },
    },
    { name: 'tried', when: { on: 'event', type: 'invoke', count: 8 }, let: [] },
  ],
  recovery: { grants: 1, within: 2_500, unhealed: true },
  coverage: { faultsMeetLiveLock: true },
  expect: unavailable('a majority does not answer'),
};

export default [
  defineScenario({
    name: 'pause-node',
    sentence: 'A minority of nodes stops, with its connections open.',
    story:
      'Two of five nodes are stopped while a holder extends its lease. Requests to them wait in their sockets. ' +
      'The other three reply, so each grant, extension and release still succeeds, one node timeout later. ' +
      'On etcd, ZooKeeper and Consul the leader stops, and elsewhere every server.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: minority,
      ...wherever(['consensus'], leaderStops),
      zookeeper: leaderStopsInLine,
      ...wherever(['sole-server'], onlyOneStops, {
        except: ['single', 'etcd-single', 'postgresql-single', 'zookeeper-single', 'consul-single'],
      }),
    },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'pause-node-majority',
    sentence: 'A majority of nodes stops, and the lock is unavailable.',
    story:
      'Three of five nodes are stopped. No instance gets a majority of replies. The lock is safe, but unavailable.',
    sources,
    locks: ['redlock'],
    stories: { independent: majority },
    broken: [ALWAYS_GRANTED],
  }),
];
