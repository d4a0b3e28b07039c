/**
 * A holder extends its lease on a minority of the servers, while the majority has granted the lock
 * to another contender.
 */
import { defineScenario, holds, type Step, violates } from '../src/index.ts';
import { B_ASKS, oneHolder, TO_THE_END } from './story-parts.ts';

const apart: Step = {
  name: 'apart',
  when: { on: 'event', type: 'enter', by: 'c1' },
  detain: TO_THE_END,
  inject: { kind: 'cut', nodes: ['redis-3', 'redis-4', 'redis-5'], from: 'c1', direction: 'both' },
};

export default defineScenario({
  name: 'minority-extend',
  sentence: 'A holder extends its lease, but reaches only a minority of the nodes.',
  story:
    'A holds the lock on all five nodes, and then reaches only nodes 1 and 2. ' +
    'Its extensions succeed there, but its lease expires on the other three, and B gets those. ' +
    'A lock that counts the replies refuses the extension, and A leaves in time.',
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#making-the-algorithm-more-reliable-extending-the-lock',
  ],
  locks: ['redlock', 'redlock-reacquire'],
  stories: {
    independent: {
      needs: ['renewal'],
      // A slow machine must not look like a cut to nodes 1 and 2 as well.
      options: { nodeTimeout: '300' },
      workload: oneHolder(3_000, { extend: { every: 800, onRefusal: 'leave' } }),
      steps: [
        apart,
        B_ASKS,
        {
          name: 'next',
          when: { on: 'event', type: 'exit', by: 'c2' },
          limit: 20_000,
          heal: ['apart'],
        },
        // A lock that has waited for the silent nodes shows only now what it does with a minority.
        { name: 'over', when: { on: 'event', type: 'exit', by: 'c1' }, atLatest: 6_000, let: [] },
      ],
      recovery: { grants: 2, within: 10_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: holds('an extension needs a majority, as the lock does'),
    },
  },
  broken: [
    {
      lock: 'redlock-extends-anywhere',
      expect: violates(
        'mutual-exclusion:split-brain',
        'two nodes extended the lease, and it expired on the other three',
        ['mutual-exclusion:overrun', 'ledger', 'continuity'],
      ),
    },
  ],
});
