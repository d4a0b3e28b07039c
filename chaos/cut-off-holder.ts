/**
 * The holder is cut off from its servers: for less than its lease, which must be harmless, or for
 * more, which it cannot notice. Or its connection is closed.
 */
import {
  defineScenario,
  holds,
  type Step,
  type Story,
  unavailable,
  violates,
  wherever,
} from '../src/index.ts';
import { ALWAYS_GRANTED, ALWAYS_GRANTED_WITH_OVERRUN, DEAD_OWNER } from './broken-locks.ts';
import { B_ASKS, MUST_LEAVE_BY_ITSELF, oneHolder } from './story-parts.ts';

/** Holds are longer than the lease, so the lock must renew it. */
const workload = (ttl: number, holdTime: number): Story['workload'] =>
  oneHolder(ttl, { hold: [holdTime, holdTime], extend: { every: 500, onRefusal: 'stay' } });

const cut = (more: Partial<Step> & { readonly for?: number } = {}): Step => ({
  name: 'cut',
  when: { on: 'event', type: 'enter', by: 'c1' },
  inject: { kind: 'cut', nodes: 'all', from: 'c1', direction: 'both' },
  ...more,
});

/**
 * B waits before the fault lands. Otherwise a holder that has lost the lock could notice that and
 * leave while the fault is still being proved.
 */
const withWaiter = (fault: Step): readonly Step[] => [
  { name: 'inside', when: { on: 'event', type: 'enter', by: 'c1' }, let: [] },
  B_ASKS,
  { ...fault, when: { on: 'previous' } },
  { name: 'leaves', when: { on: 'event', type: 'exit', by: 'c1' }, limit: 20_000, let: [] },
];

const briefly: Story = {
  options: { timeout: '300' },
  workload: workload(5_000, 6_000),
  steps: withWaiter(cut({ for: 600 })),
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('the lease outlasts the cut'),
};

const connectionLost: Story = {
  ...briefly,
  steps: withWaiter({
    ...cut({ for: 600 }),
    name: 'lost',
    inject: { kind: 'refuse', nodes: 'all', from: 'c1' },
  }),
  expect: holds('the lock survives the loss of a connection'),
};

/** The variant for servers on which some locks end with their connection. */
const lostConnection: Story = {
  ...connectionLost,
  // A holder may watch its connection, and leave within milliseconds. B asks as eagerly as a waiter
  // that blocks on the server.
  workload: { ...connectionLost.workload, retry: [0, 1] },
  expectOf: {
    session: violates('mutual-exclusion:overrun', 'a session lock ends with its connection'),
  },
};

const untilAnother = { gate: 'exit', until: 'exit of c2', atMost: 10_000 } as const;
const back: Step = {
  name: 'back',
  when: { on: 'event', type: 'exit', by: 'c1' },
  limit: 20_000,
  heal: ['cut'],
};

/** The holder stays until another contender has entered and left, and is cut off for that time. */
const cutOff: Story = {
  options: { timeout: '300' },
  workload: workload(3_000, 100),
  steps: [cut({ detain: untilAnother }), B_ASKS, back],
  recovery: { grants: 2, within: 20_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: MUST_LEAVE_BY_ITSELF,
};

/**
 * Some waiters count the lease from when they first see it. So B begins to wait before the cut,
 * however long its proof takes.
 */
const watchedForLong: Story = {
  ...cutOff,
  steps: [
    { ...B_ASKS, when: { on: 'event', type: 'enter', by: 'c1' }, detain: untilAnother },
    cut({ when: { on: 'previous' } }),
    back,
  ],
};

/**
 * The server keeps the connection of a silent client, and with it the session's lock. So no other
 * contender enters before the link is up again.
 */
const onPostgresql: Story = {
  ...cutOff,
  workload: workload(1_500, 5_000),
  steps: [
    cut(),
    B_ASKS,
    { name: 'over', when: { on: 'previous', plus: 'ttl' }, let: [] },
    { name: 'back', when: { on: 'event', type: 'done', by: 'c2', count: 3 }, heal: ['cut'] },
  ],
  expectOf: { session: holds('the connection stays open, so the server keeps the lock') },
};

const onOthers: Story = {
  ...watchedForLong,
  ...(onPostgresql.expectOf && { expectOf: onPostgresql.expectOf }),
};

/**
 * The client keeps the session alive, knows until when it is certainly valid, and tells its holder
 * to leave then.
 */
const onZookeeper: Story = {
  ...cutOff,
  workload: oneHolder(3_000, { hold: [8_000, 8_000] }),
  steps: [
    cut(),
    B_ASKS,
    { name: 'back', when: { on: 'event', type: 'exit', by: 'c2' }, limit: 20_000, heal: ['cut'] },
  ],
  expect: holds('the client makes the holder leave before the session can expire'),
};

/** Each renewal fails at once, where a cut would let it hang. */
const refused: Story = {
  ...cutOff,
  needs: ['renewal'],
  steps: [
    { ...cut({ detain: untilAnother }), inject: { kind: 'refuse', nodes: 'all', from: 'c1' } },
    B_ASKS,
    back,
  ],
};

/**
 * The fault is healed only after the next grant: a machine without power does not close its
 * connections.
 */
const powerLoss: Story = {
  options: { timeout: '300' },
  // On a busy machine it takes seconds to prove the fault, and the lease must outlast that.
  workload: oneHolder(7_000, { hold: [6_000, 6_000], extend: { every: 1_000, onRefusal: 'stay' } }),
  steps: [
    { name: 'b', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
    {
      name: 'dead',
      when: { on: 'event', type: 'done', f: 'acquire', by: 'c2' },
      inject: { kind: 'kill-contender', contender: 'c1', unnoticed: true },
    },
  ],
  recovery: { grants: 2, within: 12_000, unhealed: true },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('the lease or the session expires by itself'),
};

const lostPower: Story = {
  ...powerLoss,
  expectOf: { session: unavailable('the server keeps the lock for a dead connection') },
};

const sources = [
  'https://github.com/microsoft/etcd3/issues/155',
  'https://github.com/hashicorp/consul/issues/9788',
];

export default [
  defineScenario({
    name: 'cut-off-briefly',
    sentence: 'A holder is cut off from the servers for less than its lease.',
    story:
      'A holds the lock and renews its lease. For half a second, none of its requests arrives. ' +
      'The lease outlasts the gap, and the next renewal succeeds. A lock that gave up after each late reply would be of little use.',
    sources,
    locks: ['single'],
    stories: { ...wherever(['sole-server'], briefly), etcd: briefly },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'lost-connection',
    sentence: "A holder's connection is closed, and it can reconnect after half a second.",
    story:
      'A holds the lock and renews its lease. ' +
      'Its connection is closed, as a firewall, a proxy or a pool may do, and it cannot reconnect for half a second. ' +
      'A lease outlasts the gap, and so does a ZooKeeper session. ' +
      'A session lock on PostgreSQL ends with its connection: B enters at once, while A is still working.',
    sources,
    locks: ['single'],
    stories: {
      ...wherever(['sole-server'], connectionLost),
      ...wherever(['sole-server', 'connection-locks'], lostConnection),
      etcd: connectionLost,
    },
    broken: [
      ALWAYS_GRANTED,
      {
        lock: 'postgres-session-reconnected',
        expect: violates(
          ['mutual-exclusion:overrun', 'continuity'],
          'the next statement succeeds on a new connection, without the lock',
          'release',
        ),
      },
    ],
  }),
  defineScenario({
    name: 'cut-off-holder',
    sentence: 'A holder is cut off from the servers for longer than its lease, and keeps working.',
    story:
      'A holds the lock, and none of its renewals arrives. Its lease expires, and B enters while A is still working. ' +
      'No server can notify A, so A must watch the time itself, or the resource must reject its writes. ' +
      'On ZooKeeper the client watches the time, and A leaves early enough. ' +
      'On PostgreSQL, A keeps a session lock: the server does not notice the cut, and grants the lock to no other instance.',
    sources,
    locks: ['single'],
    stories: {
      ...wherever(['sole-server'], watchedForLong),
      single: cutOff,
      independent: { ...cutOff, options: { nodeTimeout: '300' } },
      'etcd-single': cutOff,
      'consul-single': cutOff,
      etcd: cutOff,
      'postgresql-single': onPostgresql,
      'zookeeper-single': onZookeeper,
      other: onOthers,
    },
    broken: [
      ALWAYS_GRANTED_WITH_OVERRUN,
      {
        lock: 'zookeeper-untold',
        expect: violates(
          'mutual-exclusion:overrun',
          'it ignores the lost connection, and its session expires',
        ),
      },
    ],
  }),
  defineScenario({
    name: 'refused-holder',
    sentence:
      'A holder cannot connect for longer than its lease, and each renewal fails with an error.',
    story:
      'A holds the lock. Its connections are closed, and new ones are refused. Its lease expires, and B enters. ' +
      'A lock that only logs a failed renewal, or takes it for a success, lets A keep working.',
    sources,
    locks: ['single'],
    stories: {
      single: refused,
      'etcd-single': refused,
      'consul-single': refused,
      'postgresql-single': refused,
      other: refused,
    },
    broken: [ALWAYS_GRANTED_WITH_OVERRUN],
  }),
  defineScenario({
    name: 'holder-power-loss',
    sentence: "A holder's machine loses power, and the servers do not see its connections close.",
    story:
      'A holds the lock, and its machine loses power. Unlike a crash of the process, this closes no connection. ' +
      "B enters when A's lease or session expires. " +
      'A session lock on PostgreSQL does not expire: it stays blocked until the server drops the connection, which takes two hours by default.',
    sources: [
      'https://www.postgresql.org/docs/current/runtime-config-connection.html#GUC-TCP-KEEPALIVES-IDLE',
    ],
    locks: ['single', 'postgres-session'],
    stories: {
      ...wherever(['sole-server'], powerLoss),
      ...wherever(['sole-server', 'connection-locks'], lostPower),
      etcd: powerLoss,
    },
    broken: [
      DEAD_OWNER,
      {
        lock: 'semaphore-counter',
        expect: unavailable('nothing returns the permit of the dead holder'),
      },
      {
        lock: 'election-for-life',
        expect: unavailable('the record names the dead leader for ever'),
      },
    ],
  }),
];
