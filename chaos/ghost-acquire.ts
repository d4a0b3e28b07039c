/**
 * The SET was applied, but its answer was lost. The key has no owner, and blocks all contenders
 * until it expires.
 */
import { defineScenario, holds, type Story, unavailable } from '../src/index.ts';
import { A_ASKS, takingTurns } from './story-parts.ts';

/** `deaf` lists the nodes whose answers do not reach c1. */
const story = (deaf: readonly string[]): Story => ({
  workload: {
    ...takingTurns(3, 10_000),
    waiting: ['c1', 'c3'],
    roles: { c1: { attempts: 1 }, c2: { hold: [300, 300] } },
  },
  steps: [
    { name: 'wanted', when: { on: 'event', type: 'enter', by: 'c2' }, let: ['c3'] },
    { name: 'turns', when: { on: 'gate', gate: 'acquire', after: 1 }, keep: ['c2', 'c3'] },
    {
      name: 'deaf',
      when: { on: 'previous' },
      inject: { kind: 'cut', nodes: deaf, from: 'c1', direction: 'downstream' },
    },
    A_ASKS,
    { name: 'heal', when: { on: 'event', type: 'fail', by: 'c1' }, heal: ['deaf'] },
    { name: 'b', when: { on: 'previous' }, let: ['c2', 'c3'] },
  ],
  recovery: { grants: 2, within: 3_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('a failed attempt is rolled back on all nodes'),
});

export default defineScenario({
  name: 'ghost-acquire',
  sentence: 'The lock is granted, and the replies are lost.',
  story:
    'A gets replies from only two nodes, so its attempt fails. But the other three have granted the lock too. ' +
    'A rollback on all nodes leaves nothing behind. ' +
    'A rollback only on the nodes that replied leaves three orphaned keys, which block the lock for the whole lease. ' +
    'On etcd the lease is revoked, which deletes all keys attached to it.',
  sources: [
    'https://github.com/redisson/redisson/issues/1606',
    'https://github.com/antirez/redlock-rb/issues/3',
  ],
  locks: ['redlock'],
  stories: {
    independent: { ...story(['redis-3', 'redis-4', 'redis-5']), options: { nodeTimeout: '500' } },
    etcd: { ...story(['etcd-1', 'etcd-2']), options: { members: 'rotate', timeout: '300' } },
  },
  broken: [
    {
      lock: 'redlock-release-granted',
      expect: unavailable('orphaned keys stay on the nodes whose reply was lost'),
    },
    { lock: 'redlock-no-release', expect: unavailable('orphaned keys stay on every node') },
  ],
});
