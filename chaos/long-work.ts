/** The simplest question: does the lock last as long as the work? There is no fault. */
import { defineScenario, holds, type Story, violates, wherever } from '../src/index.ts';

const story: Story = {
  workload: {
    contenders: 2,
    ttl: 3_000,
    hold: [60, 120],
    think: [20, 60],
    retry: [20, 60],
    waiting: ['c2'],
    roles: { c1: { attempts: 1, hold: [5_000, 5_000], extend: { every: 1_000, onRefusal: 'stay' } } },
  },
  steps: [
    { name: 'b', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
    { name: 'done', when: { on: 'event', type: 'exit', by: 'c1' }, limit: 20_000, let: [] },
  ],
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('its lease is renewed while the work lasts'),
};

export default defineScenario({
  name: 'long-work',
  sentence: 'No fault: the work takes longer than the lease.',
  story:
    'A works for 5 s with a lease of 3 s, and B wants the lock meanwhile. Who renews the lease keeps the lock, and so does who has it for as long as a ' +
    'session or a connection lasts. Else B gets in while A is still at work. A lock that cannot be told to renew its lease has to do so by itself.',
  sources: ['https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#making-the-algorithm-more-reliable-extending-the-lock'],
  locks: ['single'],
  stories: { ...wherever(['sole-server'], story), sentinel: story, cluster: story, independent: story, etcd: story },
  broken: [
    { lock: 'single-unrenewed', expect: violates('mutual-exclusion:overrun', 'its lease ends while its holder works') },
    { lock: 'always-granted', expect: violates('mutual-exclusion:split-brain', 'everybody is told yes', 'mutual-exclusion:overrun') },
  ],
});
