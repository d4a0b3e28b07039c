/**
 * A holder extends after its lease has ended. With a plain PEXPIRE it extends the lease of another
 * holder, and continues as if it had the lock.
 */
import { defineScenario, type Story, violates } from '../src/index.ts';
import { B_ASKS, TO_THE_END } from './story-parts.ts';

const story: Story = {
  needs: ['renewal'],
  // One attempt, with a long timeout: a slow machine must not look like a node that does not
  // answer.
  options: { nodeTimeout: '300' },
  workload: {
    contenders: 2,
    ttl: 1_500,
    hold: [60, 120],
    think: [20, 60],
    retry: [10, 30],
    waiting: ['c2'],
    roles: {
      c1: { attempts: 1, extend: { every: 400, onRefusal: 'leave' } },
      c2: { hold: [0, 0] },
    },
  },
  steps: [
    {
      name: 'stop',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: TO_THE_END,
      inject: { kind: 'stop-contender', contender: 'c1' },
    },
    B_ASKS,
    {
      name: 'go',
      when: { on: 'event', type: 'enter', by: 'c2' },
      detain: { gate: 'exit', until: 'another-exit', atMost: 1_200 },
      heal: ['stop'],
    },
    { name: 'over', when: { on: 'event', type: 'exit', by: 'c1' }, atLatest: 2_000, let: [] },
  ],
  recovery: { grants: 2, within: 5_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: violates(
    'mutual-exclusion:overrun',
    'a stopped holder cannot know that its lease has ended; its extension is refused',
  ),
};

export default defineScenario({
  name: 'late-extend',
  sentence: 'A holder extends an expired lease while another instance has the lock.',
  story:
    'A is stopped in the critical section, and its lease expires. B enters. A continues and extends its lease. ' +
    'An extension that compares the token in the same request is refused, and A leaves. ' +
    "A plain PEXPIRE extends B's key and reports success, so A keeps working.",
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#making-the-algorithm-more-reliable-extending-the-lock',
  ],
  locks: ['single', 'redlock'],
  stories: { single: story, independent: story },
  broken: [
    {
      lock: 'redlock-plain-extend',
      expect: violates(
        ['mutual-exclusion:overrun', 'release'],
        "the late extension prolongs the second holder's key",
        'mutual-exclusion',
      ),
    },
  ],
});
