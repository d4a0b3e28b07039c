/**
 * A majority of the reachable nodes is not a majority of all nodes: two contenders may each have
 * one.
 */
import { defineScenario, holds, violates } from '../src/index.ts';
import { takingTurns } from './story-parts.ts';

export default defineScenario({
  name: 'reachable-quorum',
  sentence: 'An instance starts while it reaches only three of five nodes.',
  story:
    'c1 connects while it is cut off from nodes 4 and 5, and later reaches only nodes 1 and 2. c2 reaches nodes 3, 4 and 5. ' +
    'Two of three is not a majority of five. If the quorum is computed from the reachable nodes, both enter.',
  sources: ['https://github.com/SPSCommerce/redlock-py/pull/6'],
  locks: ['redlock'],
  stories: {
    independent: {
      needs: ['module'],
      workload: {
        ...takingTurns(2, 4_000, [100, 200]),
        waiting: ['c1', 'c2'],
        roles: { c1: { connects: 'late' } },
      },
      steps: [
        {
          name: 'apart',
          when: { on: 'previous' },
          inject: { kind: 'cut', nodes: ['redis-4', 'redis-5'], from: 'c1', direction: 'both' },
        },
        {
          name: 'far',
          when: { on: 'previous' },
          inject: { kind: 'cut', nodes: ['redis-1', 'redis-2'], from: 'c2', direction: 'both' },
        },
        { name: 'start', when: { on: 'previous' }, let: ['c1'] },
        // Between two attempts, so that c1 leaves no key on a node that it can no longer reach.
        {
          name: 'further',
          when: { on: 'gate', gate: 'acquire', after: 1 },
          inject: { kind: 'cut', nodes: 'redis-3', from: 'c1', direction: 'both' },
        },
        { name: 'both', when: { on: 'previous' }, let: ['c2'] },
        { name: 'tried', when: { on: 'event', type: 'invoke', by: 'c2', count: 8 }, let: [] },
      ],
      recovery: { grants: 3, within: 8_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: holds('the quorum is a majority of all nodes'),
    },
  },
  broken: [
    {
      lock: 'redlock-reachable',
      expect: violates(
        'mutual-exclusion:split-brain',
        'it accepts two of three reachable nodes as a majority',
      ),
    },
  ],
});
