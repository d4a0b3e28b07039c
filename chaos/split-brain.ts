/**
 * A frozen primary is replaced. When it continues, it still grants locks: there are two primaries
 * with a holder each.
 */
import {
  defineScenario,
  mayViolate,
  type Servers,
  type Step,
  type Story,
  violates,
} from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { A_ASKS, B_ASKS, takingTurns } from './story-parts.ts';

const freeze: Step = {
  name: 'freeze',
  when: { on: 'previous' },
  limit: 30_000,
  inject: { kind: 'pause', nodes: 'primary' },
};
const promotion: Step = {
  name: 'promotion',
  when: { on: 'previous' },
  await: 'promotion',
  limit: 50_000,
};
const thaw: Step = {
  name: 'thaw',
  when: { on: 'event', type: 'enter', by: 'c2' },
  detain: { gate: 'exit', until: 'another-exit', atMost: 55_000 },
  limit: 30_000,
  heal: ['freeze'],
};
/** The standby of PostgreSQL must be promoted explicitly. */
const takeover: Step = {
  name: 'takeover',
  when: { on: 'previous' },
  inject: { kind: 'planned-failover' },
};
const both: Step = { name: 'both', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] };
const demotion: Step = {
  name: 'demotion',
  when: { on: 'previous' },
  await: 'demotion',
  limit: 60_000,
};

const story = (steps: readonly Step[], expect: Story['expect'], servers?: Servers): Story => ({
  needs: ['module'],
  ...(servers && { servers }),
  options: { timeout: '60000' },
  workload: {
    ...takingTurns(2, 60_000, [80, 160]),
    waiting: ['c1', 'c2'],
    // c2 connects late, and so to the new primary. c1 is still connected to the old one.
    roles: { c1: { attempts: 1 }, c2: { hold: [0, 0], connects: 'late' } },
  },
  steps,
  recovery: { grants: 2, within: 30_000 },
  coverage: { faultsMeetLiveLock: false },
  expect,
});

const splitBrain = 'mutual-exclusion:split-brain';
const sources = [
  'https://github.com/redis/ioredis/issues/1314',
  'https://aphyr.com/posts/283-jepsen-redis',
];

export default [
  defineScenario({
    name: 'split-brain',
    sentence: 'The old primary thaws after a failover, and still grants the lock.',
    story:
      'The primary is stopped, a replica is promoted, and B gets the lock there. ' +
      'The old primary continues, and grants the lock to A, which is still connected to it. Sentinel demotes it some seconds later. ' +
      'PostgreSQL has no automatic demotion, so two primaries remain.',
    sources,
    locks: ['sentinel'],
    stories: {
      sentinel: story(
        [freeze, promotion, B_ASKS, thaw, A_ASKS, both],
        violates(splitBrain, 'for some seconds there are two primaries'),
      ),
      postgresql: {
        ...story(
          [freeze, takeover, promotion, B_ASKS, thaw, A_ASKS, both],
          violates(splitBrain, 'the old primary is never demoted', ['fencing', 'ledger']),
        ),
        options: {},
      },
    },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'split-brain-min-replicas',
    sentence: 'min-replicas-to-write, and a SET that waited in the socket of the frozen primary.',
    story:
      'As split-brain, with min-replicas-to-write. The thawed primary has no replica, so it rejects new writes. ' +
      'But A sent its SET while the primary was stopped, and the command waits in the socket. ' +
      'The primary usually answers it with OK before it checks its replicas.',
    sources,
    locks: ['sentinel'],
    stories: {
      // If the primary was stopped while it was busy, it may notice its demotion first, and refuse
      // (about 1 in 10 runs on a busy machine).
      sentinel: story(
        [freeze, A_ASKS, promotion, B_ASKS, thaw, demotion],
        mayViolate(
          splitBrain,
          'the primary usually answers the waiting command before it checks its replicas',
        ),
        {
          redis: { 'min-replicas-to-write': '1', 'min-replicas-max-lag': '1' },
        },
      ),
    },
    broken: [ALWAYS_GRANTED],
  }),
];
