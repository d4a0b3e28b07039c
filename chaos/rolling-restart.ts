/**
 * Maintenance: all nodes are restarted in turn. A holder that extends its lease loses one vote
 * after the other.
 */
import { defineScenario, mayViolate, type Step, violates } from '../src/index.ts';
import { ONE_VOTE } from './broken-locks.ts';

/**
 * The next node is restarted after an extension. A restart is shorter than the period between
 * extensions, so the holder always has a majority.
 */
const restart = (node: string, when: Step['when']): Step[] => [
  { name: `down-${node}`, when, inject: { kind: 'kill', nodes: node, how: 'stop' } },
  { name: `up-${node}`, when: { on: 'previous' }, heal: [`down-${node}`] },
];
const extended = { on: 'event', type: 'ok', f: 'extend', by: 'c1' } as const;

export default defineScenario({
  name: 'rolling-restart',
  sentence: 'Nodes restart empty one after the other, while a holder extends its lease.',
  story:
    'A holds the lock on all five nodes, and extends it in time. ' +
    'Nodes 1, 2 and 3 restart empty one after the other, each after an extension. B gets these three before A can notice. ' +
    'An extension that restores missing keys prevents this, unless a failing attempt of B has its own key on that node just then.',
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#making-the-algorithm-more-reliable-extending-the-lock',
  ],
  locks: ['redlock', 'redlock-reacquire'],
  stories: {
    independent: {
      // Long enough that a slow machine does not look like a lost node.
      options: { nodeTimeout: '1000' },
      workload: {
        contenders: 2,
        ttl: 5_000,
        hold: [60, 120],
        think: [20, 60],
        // During an attempt of B, A cannot set its key on a restarted node. So there must be pauses
        // between attempts.
        retry: [150, 300],
        waiting: ['c2'],
        roles: {
          // A lock that renews by itself may do so only shortly before each of three leases ends.
          // After the third restart, c2 needs time to connect again.
          c1: { hold: [18_000, 18_000], attempts: 1, extend: { every: 2_500, onRefusal: 'leave' } },
        },
      },
      steps: [
        { name: 'contended', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
        ...restart('redis-1', extended),
        ...restart('redis-2', extended),
        ...restart('redis-3', extended),
        // The second answer belongs to an attempt that could reach all nodes. After a slow restart
        // the holder leaves earlier.
        { name: 'asked', when: { on: 'event', type: 'done', by: 'c2', count: 2 }, let: [] },
        { name: 'over', when: { on: 'event', type: 'exit', by: 'c1' }, limit: 20_000, let: [] },
      ],
      recovery: { grants: 2, within: 8_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: violates(
        'mutual-exclusion:split-brain',
        'a majority of nodes loses the key before the holder can notice',
      ),
    },
  },
  expect: {
    'redlock-reacquire': mayViolate(
      'mutual-exclusion:split-brain',
      "each extension restores missing keys, unless another instance's attempt has its own key there",
    ),
  },
  broken: [ONE_VOTE],
});
