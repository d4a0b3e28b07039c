/**
 * The primary is cut off from sentinels and replicas, but not from its clients. They keep using a
 * primary that has been replaced.
 */
import { defineScenario, violates } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { A_ASKS, takingTurns } from './story-parts.ts';

export default defineScenario({
  name: 'primary-isolated',
  sentence: 'The primary is cut off from sentinels and replicas, but not from clients.',
  story:
    'Only clients can still reach the primary, and a replica is promoted. ' +
    'A is connected to the old primary, and B connects to the new one. ' +
    'Both get the lock, because the old primary does not know that it was replaced.',
  sources: [
    'https://aphyr.com/posts/283-jepsen-redis',
    'https://github.com/mike-marcacci/node-redlock/issues/16',
  ],
  locks: ['sentinel'],
  stories: {
    sentinel: {
      needs: ['module'],
      // c1 has one attempt, with a long timeout: a slow machine must not look like a primary that
      // does not answer.
      options: { timeout: '20000' },
      workload: {
        ...takingTurns(2, 60_000, [80, 160]),
        waiting: ['c1', 'c2'],
        roles: { c1: { hold: [0, 0], attempts: 1 }, c2: { connects: 'late' } },
      },
      steps: [
        {
          name: 'isolate',
          when: { on: 'previous' },
          limit: 30_000,
          inject: { kind: 'isolate-primary' },
        },
        { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 50_000 },
        A_ASKS,
        {
          name: 'b',
          when: { on: 'event', type: 'enter', by: 'c1' },
          detain: { gate: 'exit', until: 'exit of c2', atMost: 55_000 },
          limit: 30_000,
          let: ['c2'],
        },
        {
          name: 'both',
          when: { on: 'event', type: 'exit', by: 'c1' },
          limit: 60_000,
          heal: ['isolate'],
        },
      ],
      recovery: { grants: 2, within: 30_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: violates(
        'mutual-exclusion:split-brain',
        'two primaries, each with clients of its own',
      ),
    },
  },
  broken: [ALWAYS_GRANTED],
});
