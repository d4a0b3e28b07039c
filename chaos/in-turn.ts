/**
 * Failovers of servers whose protocol is not known. Nothing shows which server is the primary, so
 * each takes its turn.
 */
import { defineScenario, holds, type Story } from '../src/index.ts';

const BOTH = ['c1', 'c2'] as const;
/** Long enough for a restart and an election, and for a lease that was left behind. */
const limit = 60_000;
/**
 * A holder that renews its lease stays for longer than one lease, so that a failed renewal shows.
 */
const detain = { gate: 'exit', until: 'another-exit', atMost: 24_000 } as const;

const common = {
  inTurn: true,
  // The lease must outlast a failover.
  workload: { contenders: 2, ttl: 20_000, hold: [150, 250], think: [60, 120], retry: [20, 60] },
  recovery: { grants: 2, within: 25_000 },
  coverage: { faultsMeetLiveLock: ['crash'] },
} as const satisfies Partial<Story>;

const eachInTurn: Story = {
  ...common,
  steps: [
    { name: 'works', when: { on: 'event', type: 'exit', count: 3 }, limit, let: [] },
    {
      name: 'crash',
      when: { on: 'event', type: 'enter' },
      limit,
      detain,
      inject: { kind: 'kill', nodes: 'this server' },
    },
    { name: 'back', when: { on: 'event', type: 'exit' }, atLatest: 15_000, heal: ['crash'] },
  ],
  expect: holds('the other servers have the lock too'),
};

const lastOneStanding: Story = {
  ...common,
  steps: [
    { name: 'idle', when: { on: 'gate', gate: 'acquire', after: 3 }, limit, keep: BOTH },
    // The last release must reach all servers. Stopped servers would miss nothing: writes wait in
    // their sockets.
    {
      name: 'alone',
      when: { on: 'previous', plus: 1_500 },
      inject: { kind: 'kill', nodes: 'the others' },
    },
    { name: 'first', when: { on: 'previous' }, let: ['c1'] },
    {
      name: 'crash',
      when: { on: 'event', type: 'enter', by: 'c1' },
      // A client may first wait for the dead servers, commonly for up to 5 s.
      atLatest: 7_000,
      refusable: true,
      detain,
      inject: { kind: 'kill', nodes: 'this server' },
    },
    { name: 'swap', when: { on: 'previous' }, heal: ['alone'] },
    { name: 'second', when: { on: 'previous' }, let: ['c2'] },
    { name: 'back', when: { on: 'event', type: 'exit' }, atLatest: 25_000, heal: ['crash'] },
  ],
  expect: holds('a server without a majority grants nothing'),
};

export default [
  defineScenario({
    name: 'each-in-turn',
    sentence: 'Each of your servers is killed in turn while the lock is held.',
    story:
      'A holds the lock, one server is killed, and B keeps asking. ' +
      'The server is restarted, and once the lock works again the next one is killed. ' +
      'One of them is the primary, so the run counts only if every server has had its turn.',
    sources: [],
    locks: [],
    stories: { other: eachInTurn },
  }),
  defineScenario({
    name: 'last-one-standing',
    sentence: 'The last running server grants the lock and dies, and the others come back.',
    story:
      'All servers but one are killed, and A asks that one for the lock. Then it is killed, the others are restarted, and B asks them. ' +
      "If the lock did not wait for a majority, they have no record of A's grant. Each server takes its turn as the last one.",
    sources: [],
    locks: [],
    stories: { other: lastOneStanding },
  }),
];
