/**
 * A fault meets a lock in each of its phases. What counts is the state that the fault leaves
 * behind.
 */
import { defineScenario, mayViolate, type Story, violates } from '../src/index.ts';

const AT_ONCE = { on: 'previous' } as const;

const story = (ttl: number): Story => ({
  needs: ['key'],
  workload: {
    contenders: 2,
    ttl,
    hold: [0, 0],
    think: [0, 0],
    retry: [40, 60],
    waiting: ['c1', 'c2'],
  },
  options: { timeout: '20000', nodeTimeout: '20000' },
  steps: [
    { name: 'no-fault', when: AT_ONCE, trial: { phase: 'holding' } },
    {
      name: 'lost-reply',
      when: AT_ONCE,
      trial: { phase: 'acquiring', request: 1, fault: 'close-after' },
    },
    {
      name: 'late-refusal',
      when: AT_ONCE,
      trial: { phase: 'waiting', request: 1, fault: 'late-reply', rival: 'gone' },
    },
    {
      name: 'late-release',
      when: AT_ONCE,
      trial: { phase: 'releasing', request: 3, fault: 'late-request', lasts: 'lease' },
    },
  ],
  recovery: { grants: 1, within: ttl + 3_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: mayViolate(
    [
      'mutual-exclusion:overrun',
      'mutual-exclusion:undetermined',
      'mutual-exclusion:expired-grant',
      'grant',
    ],
    'a fault may take the lock from its holder, and no rule may be violated',
  ),
});

export default defineScenario({
  name: 'aftermath',
  sentence: 'One query fails in each phase of the lock, and the lock must work afterwards.',
  story:
    'An instance loses the reply to its acquire. Then it hears of a refusal late, and finally the last request of its release arrives after its lease. ' +
    'After each fault, every waiter must get the lock, another instance must get it, and the same instance must be able to hold it for long. ' +
    '`hunt` does this with every fault at every request.',
  sources: [],
  locks: ['single', 'etcd'],
  stories: {
    single: story(1_000),
    sentinel: story(1_000),
    managed: story(1_000),
    'etcd-single': story(3_000),
    'zookeeper-single': story(3_000),
  },
  broken: [
    {
      lock: 'single-plain-del',
      expect: violates('release:foreign-delete', "its late DEL meets the next holder's key", [
        'mutual-exclusion',
        'release',
      ]),
    },
  ],
});
