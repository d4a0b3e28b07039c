/**
 * An instance starts during an outage, as in a deploy or after a crash. A client that needs the first
 * address in its list, or all of them, then never gets to its lock.
 */
import {
  defineScenario,
  holds,
  type NodeSelector,
  type Scenario,
  type Step,
  type Story,
  unavailable,
} from '../src/index.ts';
import { takingTurns } from './story-parts.ts';

const limit = 50_000;

/** @param election waits until the other servers can grant the lock without the dead ones */
const startWithout = (nodes: NodeSelector, ...election: Step[]): Story => ({
  workload: { ...takingTurns(2, 5_000), waiting: ['c2'], roles: { c2: { connects: 'late' } } },
  steps: [
    {
      name: 'down',
      when: { on: 'event', type: 'exit', by: 'c1' },
      inject: { kind: 'kill', nodes },
    },
    ...election,
    // c1 shows that the lock works without those servers, and then leaves it to c2. Its first
    // hold may have begun before they were down.
    {
      name: 'works',
      when: { on: 'event', type: 'exit', by: 'c1', count: 2 },
      atLatest: 20_000,
      limit,
      keep: ['c1'],
    },
    { name: 'start', when: { on: 'previous' }, let: ['c2'] },
    {
      name: 'back',
      when: { on: 'event', type: 'exit', by: 'c2' },
      atLatest: 30_000,
      limit,
      heal: ['down'],
    },
  ],
  recovery: { grants: 6, within: 20_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('the other servers are enough to grant the lock'),
});

const election: Step = { name: 'election', when: { on: 'previous' }, await: 'primary', limit };

const common = {
  sources: ['https://redis.io/docs/latest/develop/reference/sentinel-clients/'],
  locks: ['sentinel', 'redlock'],
  broken: [
    {
      lock: 'redlock-connects-to-all',
      expect: unavailable('it waits for every node when it starts'),
    },
  ],
} satisfies Partial<Scenario>;

export default [
  defineScenario({
    ...common,
    name: 'start-while-down',
    sentence: 'An instance starts while the first of its servers or sentinels is down.',
    story:
      'The first server in the list of addresses is killed, or under Sentinel the first sentinel. Only then does a new instance start. ' +
      'It must go on to the next address, and get the lock while that server is still down.',
    stories: {
      sentinel: startWithout('sentinel-1'),
      cluster: startWithout('cluster-1', election),
      independent: startWithout('redis-1'),
      etcd: startWithout('etcd-1', election),
      zookeeper: startWithout('zookeeper-1', election),
    },
  }),
  defineScenario({
    ...common,
    name: 'start-while-others-down',
    sentence: 'An instance starts while servers further down its list are down.',
    story:
      'The first server in the list of addresses stays up. Under Sentinel, the last sentinel and a replica are killed. ' +
      'Redlock loses its last two nodes, Redis Cluster a replica, and etcd and ZooKeeper their last member. ' +
      'Only then does a new instance start. It must not wait until it has reached every server.',
    stories: {
      sentinel: startWithout(['sentinel-3', 'a replica']),
      cluster: startWithout('a replica'),
      independent: startWithout(['redis-4', 'redis-5']),
      etcd: startWithout('etcd-3', election),
      zookeeper: startWithout('zookeeper-3', election),
    },
  }),
];
