/**
 * The primary freezes, and another is promoted. Clients stay connected to the frozen one, which
 * does not answer.
 */
import { defineScenario, unavailable } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { takingTurns } from './story-parts.ts';

export default defineScenario({
  name: 'frozen-primary',
  sentence: 'The primary freezes, and clients stay connected to it.',
  story:
    'The primary is stopped and a replica is promoted. ' +
    'Connections to the old primary stay open, so clients do not look for the new one. ' +
    'The lock is unavailable while the old primary is frozen, unless the client detects the failover (in ioredis: failoverDetector).',
  sources: [
    'https://github.com/redis/ioredis/issues/1314',
    'https://github.com/activepieces/activepieces/issues/14619',
  ],
  locks: ['sentinel'],
  stories: {
    sentinel: {
      // The lease outlasts the promotion, so the key of the old holder still blocks the others.
      workload: takingTurns(3, 6_000, [40, 80]),
      steps: [
        {
          name: 'freeze',
          when: { on: 'event', type: 'enter' },
          detain: { gate: 'exit', until: 'done', atMost: 1_800 },
          limit: 30_000,
          inject: { kind: 'pause', nodes: 'primary', how: 'freeze' },
        },
        { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 50_000 },
      ],
      recovery: { grants: 2, within: 6_000, unhealed: true },
      coverage: { faultsMeetLiveLock: true },
      expect: unavailable('clients stay connected to a primary that does not reply'),
    },
  },
  broken: [ALWAYS_GRANTED],
});
