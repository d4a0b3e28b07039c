/**
 * A minority of nodes is silent, and the others disagree. Among several contenders that happens only
 * by chance, so this scenario arranges it. An attempt must then end without the silent nodes' votes.
 */
import { defineScenario, holds, type Step, type Story } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { A_ASKS, B_ASKS, BARE_MAJORITY, takingTurns } from './story-parts.ts';

const turn: Step = {
  name: 'turn',
  when: { on: 'event', type: 'exit', by: 'c2' },
  limit: 10_000,
  let: [],
};
// Nodes that restart empty must stay down until all leases that they granted have ended.
const comeBack: Step = {
  name: 'return',
  when: { on: 'previous', plus: 'ttl' },
  heal: ['silence', 'apart'],
};

/** The nodes return when the two votes of c2's first attempt have expired. */
const returnDuringAttempt: readonly Step[] = [
  { name: 'asked', when: { on: 'event', type: 'done', by: 'c2' }, atLatest: 1_000, let: [] },
  comeBack,
  { ...turn, atLatest: 5_000 },
];

const storyWith = (kind: 'pause' | 'kill', ending: readonly Step[] = [turn, comeBack]): Story => ({
  workload: {
    ...takingTurns(2, 3_000, [40, 80]),
    waiting: ['c1', 'c2'],
    roles: { c1: { attempts: 1 } },
  },
  options: { nodeTimeout: '500' },
  steps: [
    BARE_MAJORITY,
    A_ASKS,
    {
      name: 'silence',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'another-exit', atMost: 2_000 },
      inject: { kind, nodes: 'minority of votes' },
    },
    // The third of those nodes refuses c2, and redis-4 and redis-5 grant it the lock.
    B_ASKS,
    ...ending,
  ],
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: ['silence'] },
  expect: holds('c2 gives up its two votes, and gets all three once c1 has left'),
});

const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#retry-on-failure',
];

export default [
  defineScenario({
    name: 'split-vote',
    sentence: 'Two nodes freeze, and the other three disagree about an attempt.',
    story:
      'c1 has the lock on three of five nodes, and two of those are stopped. The third refuses c2, and the remaining two grant it the lock. ' +
      'Neither answer has a majority, so c2 must give up without the stopped nodes, and ask again.',
    sources,
    locks: ['redlock'],
    stories: { independent: storyWith('pause') },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'split-vote-crash',
    sentence: 'Two nodes die, and the other three disagree about an attempt.',
    story:
      'The same as `split-vote`, but the two nodes are killed. A client may queue its queries for them while it tries to connect again.',
    sources,
    locks: ['redlock'],
    stories: { independent: storyWith('kill') },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'split-vote-return',
    sentence: 'Two dead nodes return, and decide an attempt whose other votes have expired.',
    story:
      'The same as `split-vote-crash`, but the nodes return after one lease. A client that has queued its queries for them now gets two more votes. ' +
      'Its two earlier votes have expired by then, so it has no majority, and must not enter.',
    sources,
    locks: ['redlock'],
    stories: { independent: storyWith('kill', returnDuringAttempt) },
    broken: [ALWAYS_GRANTED],
  }),
];
