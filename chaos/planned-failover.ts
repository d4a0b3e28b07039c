/** Maintenance: a healthy primary is replaced, and clients may stay connected to the old one. */
import { defineScenario, holds, mayViolate, violates } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { takingTurns } from './story-parts.ts';

export default defineScenario({
  name: 'planned-failover',
  sentence: 'Sentinel is asked to replace a healthy primary.',
  story:
    'An operator promotes a replica while instances take turns. ' +
    'The old primary becomes a replica, and closes its connections (Redis 7) or answers READONLY on them. ' +
    'The key has nearly always been replicated by then, but a grant at the moment of the switch may be lost. ' +
    'All instances must find the new primary. On PostgreSQL the operator stops the old primary first. ' +
    'A lease survives that, and a session lock does not.',
  sources: [
    'https://github.com/redis/ioredis/issues/305',
    'https://github.com/n8n-io/n8n/pull/25038',
  ],
  locks: ['sentinel'],
  stories: {
    sentinel: {
      workload: takingTurns(3, 6_000, [80, 160]),
      steps: [
        {
          name: 'exchange',
          when: { on: 'event', type: 'exit', count: 2 },
          inject: { kind: 'planned-failover' },
          limit: 50_000,
        },
        { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 50_000 },
        { name: 'demotion', when: { on: 'previous' }, await: 'demotion', limit: 50_000 },
      ],
      recovery: { grants: 6, within: 30_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: mayViolate(
        'mutual-exclusion:split-brain',
        'a grant of the old primary at the moment of the switch may not have been replicated',
      ),
    },
    // The old primary would not notice the promotion. So it is shut down first, which waits until
    // the standby has all data.
    postgresql: {
      workload: takingTurns(3, 8_000, [80, 160]),
      steps: [
        {
          name: 'stop',
          when: { on: 'event', type: 'enter' },
          detain: { gate: 'exit', until: 'another-exit', atMost: 5_000 },
          inject: { kind: 'kill', nodes: 'primary', how: 'stop' },
        },
        { name: 'exchange', when: { on: 'previous' }, inject: { kind: 'planned-failover' } },
        { name: 'promotion', when: { on: 'previous' }, await: 'promotion' },
      ],
      recovery: { grants: 4, within: 15_000, unhealed: true },
      coverage: { faultsMeetLiveLock: ['stop'] },
      expect: holds('a lease is a row, and every row was replicated'),
      expectOf: {
        session: violates('mutual-exclusion:split-brain', 'sessions are not replicated'),
      },
    },
  },
  broken: [ALWAYS_GRANTED],
});
