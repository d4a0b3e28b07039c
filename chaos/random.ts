/**
 * Random faults that Redlock should survive, chosen by the seed. One at a time: each is healed
 * before the next.
 */
import { defineScenario, holds } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';

export default defineScenario({
  name: 'random',
  sentence: 'Random faults that the lock should survive.',
  story:
    'While instances take turns, one node after the other is killed, stopped, cut off, slowed or reset, for longer than a lease. ' +
    'A majority is always left, so no two holds may overlap.',
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#safety-arguments',
  ],
  locks: ['redlock'],
  stories: {
    independent: {
      workload: { contenders: 4, ttl: 1_500, hold: [20, 60], think: [10, 30], retry: [10, 40] },
      steps: [],
      random: {
        faults: [
          { kind: 'kill', nodes: 'a vote' },
          { kind: 'pause', nodes: 'a vote' },
          { kind: 'isolate', nodes: 'a vote' },
          { kind: 'cut', nodes: 'a vote', direction: 'upstream' },
          { kind: 'cut', nodes: 'a vote', direction: 'downstream' },
          { kind: 'refuse', nodes: 'a vote' },
          { kind: 'reset', nodes: 'a vote' },
          { kind: 'latency', nodes: 'a vote', latency: 40, jitter: 20 },
          { kind: 'latency', nodes: 'all', latency: 20, jitter: 5 },
          { kind: 'throttle', nodes: 'a vote', share: 0.2 },
        ],
        times: 4,
        every: [300, 700],
        // A killed node restarts empty, so it stays down until all leases that it granted have
        // ended.
        for: [1_600, 2_000],
      },
      recovery: { grants: 5, within: 8_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: holds('a majority is left each time'),
    },
  },
  broken: [ALWAYS_GRANTED],
});
