/**
 * A lock shares its Redis with a cache. The volatile policies evict only keys with an expiry, and
 * the key of a lease is one of those.
 */
import { defineScenario, type NodeSelector, type Story, violates } from '../src/index.ts';
import { oneHolder } from './story-parts.ts';

const evictedFrom = (nodes: NodeSelector): Story => ({
  needs: ['eviction'],
  workload: oneHolder(10_000),
  steps: [
    {
      name: 'full',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'exit of c2', atMost: 8_000 },
      inject: { kind: 'evict', nodes },
    },
    { name: 'b', when: { on: 'key', nodes, state: 'absent' }, let: ['c2'] },
  ],
  recovery: { grants: 2, within: 15_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: violates(
    'mutual-exclusion:split-brain',
    'Redis evicts the key while its lease is running',
  ),
});

export default defineScenario({
  name: 'eviction',
  sentence: "Redis reaches maxmemory, and evicts the lock's key.",
  story:
    'A holds the lock. For a moment, Redis is over its memory limit under the policy volatile-lru, and evicts the keys that have an expiry. ' +
    'B enters while the lease of A is still running. With Redlock, three of the five nodes evict the key. ' +
    'Keep locks on a Redis with the policy noeviction. ' +
    'Your own lock gets this scenario only if you name it, or if the Redis of your project has a policy that evicts.',
  sources: ['https://redis.io/docs/latest/develop/reference/eviction/'],
  locks: ['single', 'redlock'],
  stories: {
    single: evictedFrom('all'),
    sentinel: evictedFrom('primary'),
    managed: evictedFrom('primary'),
    cluster: evictedFrom('primary'),
    independent: { ...evictedFrom('majority'), options: { nodeTimeout: '1000' } },
  },
  broken: [
    {
      lock: 'single-plain-del',
      expect: violates(
        'mutual-exclusion:split-brain',
        'it loses its key like any other lock',
        'release',
      ),
    },
  ],
});
