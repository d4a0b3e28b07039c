/**
 * A node that granted the lock dies and restarts without it. It can then grant the lock again, and
 * one vote may complete a second majority.
 */
import {
  defineScenario,
  holds,
  type Scenario,
  type Servers,
  type Step,
  type Story,
  violates,
  wherever,
} from '../src/index.ts';
import {
  A_ASKS,
  B_ASKS,
  B_HAS_TRIED,
  BARE_MAJORITY,
  faultAfterGrant,
  lostIn,
  oneGrant,
  PATIENT,
} from './story-parts.ts';

const workload = oneGrant(8_000);

const otherMajority: Step = {
  name: 'far',
  when: { on: 'previous' },
  inject: { kind: 'refuse', nodes: ['redis-1', 'redis-2'], from: 'c2' },
};
const entered = { on: 'event', type: 'enter', by: 'c1' } as const;
/** Shorter than the lease, so that a detained holder does not overrun it. */
const detain = { gate: 'exit', until: 'another-exit', atMost: 7_000 } as const;

const story = (steps: readonly Step[], expect: Story['expect'], servers?: Servers): Story => ({
  ...(servers && { servers }),
  options: PATIENT,
  ...faultAfterGrant('crash', workload.ttl, steps, expect),
});

const everysec: Servers = { redis: { appendonly: 'yes', appendfsync: 'everysec' } };
const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#performance-crash-recovery-and-fsync',
  'https://antirez.com/news/101',
];
const twoVotes: Scenario['broken'] = [
  {
    lock: 'redlock-two-votes',
    expect: violates('mutual-exclusion:split-brain', 'two nodes that never had the key are enough'),
  },
];
const oneVote: Scenario['broken'] = [
  {
    lock: 'redlock-one-vote',
    expect: violates('mutual-exclusion:split-brain', 'one node that never had the key is enough'),
  },
];

const losesOnlyCounter: Scenario['expect'] = {
  'redlock-fenced': holds('the last write is that of its counter, so the node keeps the key'),
};

const forgets = 'a node that granted the lock restarted without the key';

const crash: Step = {
  name: 'crash',
  when: entered,
  detain,
  inject: { kind: 'kill', nodes: 'redis-3' },
};
const back: Step = { name: 'back', when: { on: 'previous' }, heal: ['crash'] };

/**
 * With an append-only file: the node is killed two seconds after the grant, and restarts at once
 * with its data.
 */
const afterAWhile = (lose?: 'last set' | 'last byte'): readonly Step[] => [
  BARE_MAJORITY,
  A_ASKS,
  { name: 'inside', when: entered, detain, let: [] },
  // With `appendfsync everysec` a write is on the disk after a second.
  {
    name: 'crash',
    when: { on: 'previous', plus: 2_000 },
    inject: { kind: 'kill', nodes: 'redis-3', ...(lose && { lose }) },
  },
  back,
  B_ASKS,
];

/** The only server stores locks on its disk, and starts slowly. */
const keptOnDisk: Story = {
  ...story(
    [
      A_ASKS,
      { ...crash, detain: { ...detain, atMost: 9_000 }, inject: { kind: 'kill', nodes: 'all' } },
      back,
      B_ASKS,
      B_HAS_TRIED,
    ],
    holds('the server restarted with the session and its keys'),
  ),
  workload: oneGrant(20_000),
};

/** The story for servers whose protocol is unknown. */
const othersRestart: Story = {
  ...story(
    [
      A_ASKS,
      { ...crash, inject: { kind: 'kill', nodes: 'all' } },
      back,
      B_ASKS,
      { name: 'over', when: { on: 'event', type: 'exit', by: 'c1' }, limit: 20_000, let: [] },
    ],
    holds('the server restarted with the data on its disk'),
  ),
  // A holder that watches its connection has left before the server is back.
  expectOf: {
    session: {
      ...violates('mutual-exclusion:split-brain', 'all sessions ended with the server'),
      avoidable: true,
    },
  },
};

const othersLoseDisk: Story = {
  ...othersRestart,
  expectOf: {},
  steps: othersRestart.steps.map((step) =>
    step.name === 'crash'
      ? { ...crash, inject: { kind: 'kill', nodes: 'all', lose: 'everything' } }
      : step,
  ),
  expect: violates(
    'mutual-exclusion:split-brain',
    'the server restarted without the lock',
    'fencing',
  ),
};

const diskLost: Story = lostIn({
  ...story(
    [
      A_ASKS,
      { ...crash, inject: { kind: 'kill', nodes: 'all', lose: 'everything' } },
      back,
      B_ASKS,
    ],
    violates(
      'mutual-exclusion:split-brain',
      'the server restarted without the lock, and its counter was reset',
      'fencing',
    ),
  ),
  needs: ['module'],
  workload: { ...workload, roles: { ...workload.roles, c2: { connects: 'late' } } },
});

export default [
  defineScenario({
    name: 'crash-restart',
    sentence: 'One node that granted the lock crashes, and restarts empty at once.',
    story:
      'A holds the lock on nodes 1, 2 and 3. Node 3 is killed and restarts empty. B gets nodes 3, 4 and 5. ' +
      'One Redis restarts empty too, and grants the lock to B. ' +
      'PostgreSQL keeps its rows and loses its sessions, so a lease survives and a session lock does not. ' +
      'ZooKeeper and Consul keep their sessions.',
    sources,
    locks: ['single', 'redlock'],
    stories: {
      independent: lostIn(
        story(
          [BARE_MAJORITY, A_ASKS, crash, back, B_ASKS],
          violates('mutual-exclusion:split-brain', forgets),
        ),
      ),
      ...wherever(['sole-server'], keptOnDisk, { except: ['etcd-single'] }),
      single: {
        ...lostIn(
          story(
            [A_ASKS, { ...crash, inject: { kind: 'kill', nodes: 'redis-1' } }, back, B_ASKS],
            violates('mutual-exclusion:split-brain', 'the server restarted without the key'),
          ),
        ),
        expectOf: {
          fenced: violates(
            'mutual-exclusion:split-brain',
            'the server restarted without the key, and its counter was reset',
            'fencing',
          ),
        },
      },
      'postgresql-single': {
        ...story(
          [
            A_ASKS,
            { ...crash, inject: { kind: 'kill', nodes: 'postgres-1' } },
            back,
            B_ASKS,
            B_HAS_TRIED,
          ],
          holds('the lease is an ordinary row, which survives the restart'),
        ),
        expectOf: {
          session: violates('mutual-exclusion:split-brain', 'all sessions ended with the server'),
        },
      },
      other: othersRestart,
    },
    broken: oneVote,
  }),
  defineScenario({
    name: 'crash-restart-empty',
    sentence: 'The only server crashes, and restarts with an empty disk.',
    story:
      'A holds the lock. The only server is killed, and restarts without its data. ' +
      'B connects only now, and gets the lock with a token that A may have had. ' +
      'ZooKeeper rejects A for as long as A has seen more changes than the server has, so A does not learn that its session is gone.',
    sources: [],
    locks: ['zookeeper'],
    stories: {
      ...wherever(['sole-server', 'erasure'], diskLost, { except: ['single'] }),
      // The holder may learn of the loss just before B enters, or never.
      'zookeeper-single': { ...diskLost, options: { lost: 'stay' } },
      other: othersLoseDisk,
    },
    broken: [
      {
        lock: 'zookeeper-untold',
        expect: violates('mutual-exclusion:split-brain', 'no lock survives that', 'fencing'),
      },
    ],
  }),
  defineScenario({
    name: 'fenced-crash-restart',
    sentence: 'A node restarts without its counter, and two holders get the same fencing token.',
    story:
      'A reaches nodes 1, 2 and 3, and B reaches nodes 3, 4 and 5. A gets the lock and a fencing token. ' +
      'Node 3 restarts empty, so none of the nodes of B knows of either. B gets the lock and the same token. ' +
      'The resource cannot tell the two holders apart, and an update is lost.',
    sources,
    locks: ['redlock-fenced'],
    stories: {
      independent: lostIn({
        ...story(
          [BARE_MAJORITY, otherMajority, A_ASKS, crash, back, B_ASKS],
          violates(
            ['mutual-exclusion:split-brain', 'fencing', 'ledger'],
            'a counter in Redis is lost together with the lock',
          ),
        ),
        workload: { ...workload, fenced: true },
      }),
    },
  }),
  defineScenario({
    name: 'crash-restart-delayed',
    sentence: 'The crashed node stays down for longer than the lease.',
    story:
      'As crash-restart, but node 3 restarts only after all its leases have expired, as the Redis documentation advises. ' +
      'Until then B gets only nodes 4 and 5, which are not a majority.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: {
        ...story(
          [
            BARE_MAJORITY,
            A_ASKS,
            { ...crash, detain: { ...detain, atMost: 1_700 } },
            B_ASKS,
            B_HAS_TRIED,
            { ...back, when: { on: 'previous', plus: 'ttl' } },
          ],
          holds('all leases of the node expired before it restarted'),
        ),
        workload: oneGrant(2_000),
      },
    },
    broken: twoVotes,
  }),
  defineScenario({
    name: 'crash-restart-aof',
    sentence: 'The crashed node restarts with its append-only file.',
    story:
      'As crash-restart, but the nodes keep an append-only file (everysec), and node 3 is killed two seconds after its grant. ' +
      'A killed process loses none of its writes, so the node restarts with the key.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: story(
        [...afterAWhile(), B_HAS_TRIED],
        holds('the node restarted with the key'),
        everysec,
      ),
    },
    broken: twoVotes,
  }),
  defineScenario({
    name: 'crash-restart-truncated',
    sentence:
      'Power loss: the crashed node restarts without the last writes of its append-only file.',
    story:
      'As crash-restart-aof, but the append-only file of node 3 loses its end, including the lock, as after a power loss. ' +
      'The node starts with a warning, and without the key.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: lostIn(
        story(afterAWhile('last set'), violates('mutual-exclusion:split-brain', forgets), everysec),
      ),
    },
    expect: losesOnlyCounter,
    broken: oneVote,
  }),
  defineScenario({
    name: 'crash-restart-torn',
    sentence: 'Power loss: one byte of the last write is missing.',
    story:
      'As crash-restart-truncated, but the file loses only its last byte. ' +
      'Redis discards the torn command, which is the one that set the lock.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: lostIn(
        story(
          afterAWhile('last byte'),
          violates('mutual-exclusion:split-brain', forgets),
          everysec,
        ),
      ),
    },
    expect: losesOnlyCounter,
    broken: oneVote,
  }),
  defineScenario({
    name: 'crash-restart-slow-disk',
    sentence: 'An append-only file on a slow disk: a crash loses acknowledged writes.',
    story:
      "The disk of node 3 is slow, so Redis postpones writes while an fdatasync runs. It still acknowledges A's lock. " +
      'If it is killed then, it restarts without the key, although only a process died.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: lostIn(
        story(
          [
            BARE_MAJORITY,
            // The proof takes half of the delay. The rest must outlast the two seconds for which
            // Redis postpones a write.
            {
              name: 'slow',
              when: { on: 'previous' },
              inject: { kind: 'slow-disk', nodes: 'redis-3', delay: 5_000 },
            },
            A_ASKS,
            // Redis postpones a write for one to two seconds.
            { ...crash, landsWithin: 1_000 },
            // It writes earlier if the fdatasync ends, or if another write has waited for longer.
            { ...back, losesKey: true },
            B_ASKS,
          ],
          violates('mutual-exclusion:split-brain', forgets),
          everysec,
        ),
      ),
    },
    broken: oneVote,
  }),
];
