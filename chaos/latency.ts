/** A slow network with jitter. No answer is so late that a lease ends. */
import { defineScenario, holds, type Story, wherever } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';

/** The slower the servers, the longer the delay must be to be provable. */
const story = (
  latency: number,
  jitter: number,
  until: 'done' | 'another-exit' = 'done',
): Story => ({
  options: { nodeTimeout: '250' },
  workload: { contenders: 4, ttl: 3_000, hold: [20, 60], think: [5, 20], retry: [20, 60] },
  steps: [
    {
      name: 'slow',
      when: { on: 'event', type: 'enter' },
      // The holder stays at least until the delay is proved, which takes longer than a usual hold.
      detain: { gate: 'exit', until, atMost: 2_000 },
      inject: { kind: 'latency', nodes: 'all', latency, jitter, direction: 'both' },
    },
    {
      name: 'enough',
      when: { on: 'event', type: 'exit', count: 6 },
      limit: 20_000,
      heal: ['slow'],
    },
  ],
  recovery: { grants: 3, within: 10_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('the leases are longer than the delays'),
});

const ofRedis = story(60, 20);
const ofSlowServers = story(120, 40);

export default defineScenario({
  name: 'latency',
  sentence: 'Every reply is delayed by a varying time.',
  story:
    'Four instances take turns while all their links to the servers are slow: 40 to 80 ms each way, and up to 160 ms on slower servers. ' +
    'The latency may cost time, but must not cost safety.',
  sources: ['https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html'],
  locks: ['single', 'sentinel', 'redlock'],
  stories: {
    ...wherever(['sole-server'], ofSlowServers, {
      except: ['postgresql-single', 'zookeeper-single', 'consul-single'],
    }),
    single: ofRedis,
    sentinel: ofRedis,
    managed: ofRedis,
    independent: ofRedis,
    etcd: ofSlowServers,
    // No key shows a refusal here, so the holder must stay while the others ask over their slow
    // links.
    other: story(60, 20, 'another-exit'),
  },
  broken: [ALWAYS_GRANTED],
});
