/** Tests, without any fault, whether the lock lasts as long as the work. */
import { defineScenario, holds, type Story, violates, wherever } from '../src/index.ts';

const story: Story = {
  workload: {
    contenders: 2,
    ttl: 3_000,
    hold: [60, 120],
    think: [20, 60],
    retry: [20, 60],
    waiting: ['c2'],
    roles: {
      c1: { attempts: 1, hold: [5_000, 5_000], extend: { every: 1_000, onRefusal: 'stay' } },
    },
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
    'A works for 5 s with a lease of 3 s, while B asks for the lock. ' +
    'A keeps the lock if it renews the lease, or if the lock lasts as long as a session or a connection. ' +
    'Otherwise B enters while A is still working. A lock that cannot be extended on demand must renew its lease by itself.',
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#making-the-algorithm-more-reliable-extending-the-lock',
  ],
  locks: ['single'],
  stories: {
    ...wherever(['sole-server'], story),
    sentinel: story,
    managed: story,
    cluster: story,
    independent: story,
    etcd: story,
  },
  broken: [
    {
      lock: 'single-unrenewed',
      expect: violates('mutual-exclusion:overrun', 'its lease ends while its holder works'),
    },
    {
      lock: 'always-granted',
      expect: violates(
        'mutual-exclusion:split-brain',
        'it grants every request',
        'mutual-exclusion:overrun',
      ),
    },
  ],
});
