/**
 * The work under the lock ends with an error. Only an application can be asked this, and its story
 * follows from its preflight.
 */
import { defineScenario, holds, type Story, wherever } from '../src/index.ts';
import { onSeveralRedisServers, takingTurns } from './story-parts.ts';

const story: Story = {
  workload: takingTurns(2, 3_000),
  steps: [
    {
      name: 'reset',
      when: { on: 'event', type: 'enter' },
      inject: { kind: 'fail-work', contender: 'the holder' },
    },
  ],
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('failed work frees the lock, as successful work does'),
};

export default defineScenario({
  name: 'work-fails',
  sentence: "An application's work fails, and another instance must get the lock.",
  story:
    "The mock API breaks A's connection, and answers the next holder with 500. On PostgreSQL, a statement of the work times out too. " +
    'If successful work frees the lock, another instance must get it each time, once any retries have ended.',
  sources: ['https://www.postgresql.org/docs/current/explicit-locking.html#ADVISORY-LOCKS'],
  locks: [],
  stories: {
    ...wherever(['sole-server'], story),
    ...onSeveralRedisServers(story),
  },
});
