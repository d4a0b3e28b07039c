/** Tests, without any fault, whether the lock lasts as long as the work. */
import { defineScenario, holds, type Story, violates, wherever } from '../src/index.ts';
import { ALWAYS_GRANTED_WITH_OVERRUN } from './broken-locks.ts';
import { LONG_WORK, onSeveralRedisServers } from './story-parts.ts';

const story: Story = {
  workload: LONG_WORK,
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
    ...onSeveralRedisServers(story),
    etcd: story,
  },
  broken: [
    {
      lock: 'single-unrenewed',
      expect: violates('mutual-exclusion:overrun', 'its lease ends while its holder works'),
    },
    ALWAYS_GRANTED_WITH_OVERRUN,
  ],
});
