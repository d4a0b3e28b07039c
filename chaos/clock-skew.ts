/**
 * The contenders' wall clocks disagree. Only a lock that takes the end of a lease from those clocks
 * can fail.
 */
import { defineScenario, holds, type Story, wherever } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';

const SKEW = 600_000;

const story: Story = {
  options: { nodeTimeout: '500' },
  workload: {
    contenders: 2,
    ttl: 3_000,
    hold: [200, 250],
    think: [100, 150],
    retry: [20, 60],
    waiting: ['c2'],
  },
  steps: [
    {
      name: 'inside',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'another-exit', atMost: 1_800 },
      let: ['c2'],
    },
    // Until now the lock keeps c2 out, so the clock is the cause of what follows.
    {
      name: 'ahead',
      when: { on: 'previous', plus: 400 },
      inject: { kind: 'step-contender-clock', contender: 'c2', by: SKEW },
    },
    {
      name: 'behind',
      when: { on: 'event', type: 'exit', by: 'c1' },
      atLatest: 2_000,
      inject: { kind: 'step-contender-clock', contender: 'c1', by: -SKEW },
    },
  ],
  recovery: { grants: 4, within: 10_000, unhealed: true },
  coverage: { faultsMeetLiveLock: ['ahead'] },
  expect: holds("the servers end a lease, and no instance's clock does"),
};

export default defineScenario({
  name: 'clock-skew',
  sentence: "One instance's clock is ahead, and another's is behind.",
  story:
    "A holds the lock, and B waits. B's wall clock jumps ten minutes forward. When A has left, its clock jumps ten minutes back, and both go on. " +
    "A lock that compares a stored time with the client's clock lets B in. A lock that sends an absolute expiry gives A a lease that is already over.",
  sources: [
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#using-time-to-solve-consensus',
  ],
  locks: ['single'],
  stories: { ...wherever(['sole-server'], story), independent: story },
  broken: [ALWAYS_GRANTED],
});
