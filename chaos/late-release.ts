/**
 * A release arrives when another contender has the lock: the holder was late, or the query was
 * delayed. A plain DEL deletes the other's lock.
 */
import { defineScenario, holds, type Step, type Story, violates, wherever } from '../src/index.ts';
import { B_ASKS, onSeveralRedisServers } from './story-parts.ts';

const story: Story = {
  // One attempt, with a long timeout: a slow machine must not look like a node that does not
  // answer.
  options: { nodeTimeout: '300' },
  workload: {
    contenders: 3,
    ttl: 1_500,
    hold: [60, 120],
    think: [20, 60],
    retry: [10, 30],
    waiting: ['c2', 'c3'],
    roles: { c1: { attempts: 1 }, c2: { hold: [0, 0], think: [5_000, 5_000] } },
  },
  steps: [
    {
      name: 'stop',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'done', atMost: 1_200 },
      inject: { kind: 'stop-contender', contender: 'c1' },
    },
    B_ASKS,
    {
      name: 'go',
      when: { on: 'event', type: 'enter', by: 'c2' },
      detain: { gate: 'exit', until: 'exit of c3', atMost: 1_200 },
      heal: ['stop'],
    },
    { name: 'c', when: { on: 'event', type: 'done', f: 'release', by: 'c1' }, let: ['c3'] },
    { name: 'both', when: { on: 'event', type: 'exit', by: 'c2' }, let: [] },
  ],
  recovery: { grants: 2, within: 5_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: violates(
    'mutual-exclusion:overrun',
    "a stopped holder cannot know that its lease has ended; its release leaves the next holder's lock alone",
  ),
};

/**
 * On PostgreSQL and on unknown servers, some locks last as long as their connection. There B does
 * not enter before the fault is healed.
 */
const ifItExpires = (scenario: string, { steps, ...rest }: Story): Story => {
  const leftOut = `${scenario} needs a lock that expires, and this one lasts until it is released`;
  return {
    ...rest,
    steps: steps.map((step): Step => ('heal' in step ? { ...step, leftOut } : step)),
  };
};

/**
 * A leaves in time, but its link is down. Its release arrives, or is repeated, when B has the lock.
 */
const delayed: Story = {
  // A long timeout, so that the lock waits for the answer.
  options: { timeout: '20000', nodeTimeout: '20000' },
  workload: { ...story.workload, ttl: 3_000 },
  steps: [
    {
      name: 'cut',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'done', atMost: 2_500 },
      inject: { kind: 'cut', nodes: 'all', from: 'c1', direction: 'both' },
    },
    B_ASKS,
    {
      name: 'back',
      when: { on: 'event', type: 'enter', by: 'c2' },
      detain: { gate: 'exit', until: 'exit of c3', atMost: 2_500 },
      heal: ['cut'],
    },
    { name: 'c', when: { on: 'previous' }, let: ['c3'] },
    { name: 'both', when: { on: 'event', type: 'exit', by: 'c2' }, let: [] },
  ],
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds(
    "a release that compares the token and deletes the key in one request cannot free another holder's lock",
  ),
};

const chained = violates(
  ['mutual-exclusion:overrun', 'mutual-exclusion:chained', 'release'],
  "the late release frees the second holder's lock, and a third instance enters",
  'mutual-exclusion',
);

const freed = violates(
  'mutual-exclusion:split-brain',
  "the delayed release frees the second holder's lock, and a third instance enters",
  ['mutual-exclusion', 'release'],
);

const resent = violates(
  'mutual-exclusion:chained',
  "the repeated release frees the second holder's lock, and a third instance enters",
  ['mutual-exclusion', 'release'],
);

export default [
  defineScenario({
    name: 'late-release',
    sentence: 'A holder releases an expired lease while another instance has the lock.',
    story:
      'A is stopped in the critical section, and its lease expires. B enters. A continues, leaves and releases. ' +
      "Compare-and-delete in one request leaves B's key alone. " +
      'A plain DEL deletes it, and C enters beside B, although neither of them was delayed.',
    sources: ['https://github.com/redis/redis-py/issues/416'],
    locks: ['single', 'sentinel', 'cluster', 'redlock'],
    stories: {
      single: story,
      ...onSeveralRedisServers(story),
      'postgresql-single': ifItExpires('late-release', story),
    },
    broken: [
      { lock: 'single-plain-del', expect: chained },
      { lock: 'redlock-plain-del', expect: chained },
    ],
  }),
  defineScenario({
    name: 'delayed-release',
    sentence: 'A release is delayed, and arrives while another instance has the lock.',
    story:
      'A leaves in time, but its link is down, which delays its release. The lease expires, and B enters. ' +
      "Then the link is restored, and A's release arrives. Compare-and-delete in one request leaves B's key alone. " +
      'A plain DEL deletes it, and C enters beside B, although no holder has overrun its lease. ' +
      'On Consul a plain DELETE does the same. ' +
      'ZooKeeper closes the connection with the session, but a client may repeat the release over a new one. ' +
      "That frees B's lock if all instances use the same name for the node.",
    sources: [
      'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#correct-implementation-with-a-single-instance',
    ],
    locks: ['single', 'redlock'],
    stories: {
      ...wherever(['sole-server'], delayed),
      'postgresql-single': ifItExpires('delayed-release', delayed),
      other: ifItExpires('delayed-release', delayed),
      ...onSeveralRedisServers(delayed),
      etcd: delayed,
    },
    broken: [
      { lock: 'single-plain-del', expect: freed },
      { lock: 'redlock-plain-del', expect: freed },
      { lock: 'zookeeper-plain-delete', expect: resent },
      { lock: 'consul-plain-delete', expect: freed },
    ],
  }),
];
