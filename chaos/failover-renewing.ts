/**
 * A failover that loses nothing: the new primary has the key. A lock that goes on renewing its
 * lease survives that, so a second holder is the fault of the lock.
 */
import { defineScenario, holds, type Step, type Story, violates, wherever } from '../src/index.ts';

const limit = 60_000;

/** A renews its lease throughout `failure`, and for one more lease, while B asks for the lock. */
const renewedThrough = (ttl: number, failure: readonly Step[], why: string): Story => ({
  needs: ['renewal'],
  workload: {
    contenders: 3,
    ttl,
    hold: [60, 120],
    // If the lock fails, a few overlaps show that as well as a hundred.
    think: [2_000, 2_000],
    retry: [100, 200],
    waiting: ['c2', 'c3'],
    roles: {
      c1: { attempts: 1, extend: { every: 500, onRefusal: 'stay' } },
      c3: { connects: 'late' },
    },
  },
  steps: [
    {
      name: 'inside',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'time-up', atMost: 1.7 * ttl },
      let: ['c2'],
    },
    ...failure,
    // A client that stays with the old primary hinders c2 as much as the holder.
    { name: 'newcomer', when: { on: 'previous' }, let: ['c3'] },
    { name: 'leaves', when: { on: 'event', type: 'exit' }, atLatest: 1.7 * ttl, limit, let: [] },
  ],
  recovery: { grants: 2, within: 20_000 },
  coverage: { faultsMeetLiveLock: ['down'] },
  expect: holds(why),
});

const promotion: Step = { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit };

/**
 * The outage meets one renewal, and leaves time for the next. A lease of 30 s lets it outlast the
 * retries of a usual client.
 */
const replicated: Story = {
  ...renewedThrough(
    30_000,
    [
      // A primary that shuts down in order sends its replicas all that they lack.
      {
        name: 'down',
        when: { on: 'previous' },
        inject: { kind: 'kill', nodes: 'primary', how: 'stop' },
      },
      {
        name: 'takeover',
        when: { on: 'previous', plus: 'renewal' },
        inject: { kind: 'planned-failover' },
        limit,
      },
      promotion,
    ],
    'the new primary has the key, and there is time left to renew it',
  ),
  // The story chooses the moment of the promotion, so the servers must not.
  servers: { promoteAfter: 600_000 },
};

const leaderKilled = renewedThrough(
  10_000,
  [
    { name: 'down', when: { on: 'previous' }, inject: { kind: 'kill', nodes: 'primary' } },
    promotion,
  ],
  'the new leader has the lock, and the holder renews it there',
);

export default defineScenario({
  name: 'failover-renewing',
  sentence:
    'The primary goes down under a holder that renews its lease, and its replica has the key.',
  story:
    'A holds the lock and renews its lease. The primary shuts down, and once a renewal is overdue, a replica that has the key takes over. ' +
    'A works for one more lease, while B asks for the lock. ' +
    'A lock that gives up after one failed renewal, or never finds the new primary, lets B in. ' +
    'Redlock: two of the five nodes are killed. etcd and ZooKeeper: the leader is killed.',
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#making-the-algorithm-more-reliable-extending-the-lock',
  ],
  locks: ['sentinel', 'redlock'],
  stories: {
    sentinel: replicated,
    managed: replicated,
    cluster: replicated,
    postgresql: {
      ...replicated,
      servers: {},
      // The old primary stays down, since it would restart as a second primary.
      recovery: { ...replicated.recovery, unhealed: true },
      expectOf: {
        session: violates('mutual-exclusion:split-brain', 'sessions are not replicated'),
      },
    },
    independent: {
      ...renewedThrough(
        6_000,
        [{ name: 'down', when: { on: 'previous' }, inject: { kind: 'kill', nodes: 'minority' } }],
        'the holder renews its key on the three remaining nodes',
      ),
      // Long enough that a slow machine does not look like a lost node.
      options: { nodeTimeout: '1000' },
    },
    // A client of Consul knows only its own agent, which may be the leader.
    ...wherever(['consensus'], leaderKilled, { except: ['consul'] }),
  },
  broken: [
    {
      lock: 'sentinel-abandoned-renewal',
      expect: violates(
        'mutual-exclusion:overrun',
        'it sends no renewal after one has failed',
        'continuity',
      ),
    },
  ],
});
