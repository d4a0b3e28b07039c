/**
 * Twenty contenders retry. With a fixed delay they collide again and again, and split the votes
 * each time.
 */
import { defineScenario, holds, type Story, unavailable } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';

const story = (retry: Story['workload']['retry'], expect: Story['expect']): Story => ({
  options: { nodeTimeout: '200' },
  workload: { contenders: 20, ttl: 3_000, hold: [2, 2], think: retry, retry },
  steps: [
    {
      name: 'jitter',
      when: { on: 'previous' },
      inject: { kind: 'latency', nodes: 'all', direction: 'upstream', latency: 20, jitter: 19 },
    },
    { name: 'turns', when: { on: 'event', type: 'exit', count: 110 }, limit: 90_000, let: [] },
  ],
  recovery: { grants: 5, within: 30_000 },
  coverage: { faultsMeetLiveLock: true },
  expect,
  thresholds: ['wait.p99 < 9 s'],
});

const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#retry-on-failure',
  'https://github.com/mike-marcacci/node-redlock/issues/168',
];

export default [
  defineScenario({
    name: 'retry-storm',
    sentence: 'Twenty instances retry after a random delay.',
    story:
      'The latency to each node varies by a few milliseconds, so instances that ask at the same time split the votes, and none wins. ' +
      'A random delay before the next attempt spreads them out, and each gets the lock in reasonable time.',
    sources,
    locks: ['redlock'],
    stories: { independent: story([0, 1_000], holds('a random delay spreads the attempts out')) },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'retry-storm-fixed',
    sentence: 'Twenty instances retry after a fixed delay.',
    story:
      'As retry-storm, but all instances wait for the same fixed time, which is the average of the random delay. ' +
      'Instances that collide once collide again. The lock stays safe, but some instances wait several times as long.',
    sources,
    locks: ['redlock'],
    stories: {
      independent: story(
        [500, 500],
        unavailable('instances that split the votes retry together, and split them again'),
      ),
    },
    broken: [ALWAYS_GRANTED],
  }),
];
