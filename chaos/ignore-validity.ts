/**
 * The lock is granted with little validity left, and the holder works longer than that. The mistake
 * is the holder's, not the lock's.
 */
import { defineScenario, holds, type Story, violates } from '../src/index.ts';
import { ALWAYS_GRANTED_WITH_OVERRUN } from './broken-locks.ts';
import { A_ASKS, takingTurns } from './story-parts.ts';

const story: Story = {
  options: { nodeTimeout: '2000', timeout: '2000' },
  workload: {
    ...takingTurns(2, 2_000, [40, 80]),
    waiting: ['c1', 'c2'],
    roles: { c1: { hold: [1_200, 1_200] } },
  },
  steps: [
    {
      name: 'slow',
      when: { on: 'previous' },
      inject: { kind: 'latency', nodes: 'all', from: 'c1', latency: 1_000 },
      limit: 15_000,
    },
    A_ASKS,
    {
      name: 'b',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'exit of c2', atMost: 4_000 },
      leftOut: 'ignore-validity delays each reply by half a lease, and this lock needs several',
      let: ['c2'],
    },
    { name: 'both', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] },
  ],
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: violates(
    'mutual-exclusion:overrun',
    'the holder works for longer than the rest of its lease',
  ),
};

export default defineScenario({
  name: 'ignore-validity',
  sentence: 'The lock is granted with 1 s left, and its holder works for longer.',
  story:
    'Replies take 1 s and the lease is 2 s, so A gets the lock with half of the lease left. ' +
    'A does not check that, and B enters while A is still working. ' +
    'The lock is not at fault: a holder must check that the time left covers its work.',
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#the-redlock-algorithm',
  ],
  locks: ['single', 'redlock'],
  stories: {
    single: story,
    independent: story,
    'postgresql-single': {
      ...story,
      expectOf: { session: holds('a session has no expiry that its holder could miss') },
    },
  },
  broken: [ALWAYS_GRANTED_WITH_OVERRUN],
});
