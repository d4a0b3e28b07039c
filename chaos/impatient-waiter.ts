/**
 * A contender that gives up waiting must leave the queue. Otherwise it gets the lock later, and
 * never releases it.
 */
import { defineScenario, holds, type Story, unavailable } from '../src/index.ts';
import { takingTurns } from './story-parts.ts';

const workload: Story['workload'] = {
  ...takingTurns(3, 15_000),
  waiting: ['c2', 'c3'],
  roles: { c1: { attempts: 1, hold: [3_000, 3_000] }, c2: { attempts: 1 } },
};

export default defineScenario({
  name: 'impatient-waiter',
  sentence: 'A waiter gives up, and another waits behind it.',
  story:
    'A holds the lock. B joins the queue and gives up, and C joins after it. ' +
    "If B has removed its entry, C gets the lock as soon as A leaves. Otherwise B's entry blocks the queue until its lease expires.",
  sources: [
    'https://github.com/etcd-io/jetcd/issues/291',
    'https://github.com/python-zk/kazoo/issues/732',
  ],
  locks: ['etcd-queue', 'etcd-service', 'zookeeper'],
  stories: {
    etcd: {
      needs: ['gives-up'],
      options: { wait: '600' },
      workload,
      steps: [
        { name: 'line', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
        { name: 'given-up', when: { on: 'event', type: 'fail', by: 'c2' }, let: ['c3'] },
        { name: 'left', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] },
      ],
      recovery: { grants: 2, within: 6_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: holds('a waiter that gives up removes its entry'),
    },
    // The waiter gives up while it has no connection, so it cannot notify the server.
    'zookeeper-single': {
      needs: ['gives-up'],
      options: { timeout: '3000', wait: '3000' },
      workload: {
        ...workload,
        roles: { ...workload.roles, c1: { attempts: 1, hold: [6_000, 6_000] } },
      },
      steps: [
        { name: 'line', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
        {
          name: 'cut',
          when: { on: 'previous', plus: 500 },
          inject: { kind: 'refuse', nodes: 'all', from: 'c2' },
        },
        { name: 'given-up', when: { on: 'event', type: 'done', by: 'c2' }, heal: ['cut'] },
        { name: 'next', when: { on: 'previous' }, let: ['c3'] },
        { name: 'left', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] },
      ],
      recovery: { grants: 2, within: 6_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: holds('a waiter that could not remove its entry does so when it reconnects'),
    },
  },
  broken: [
    { lock: 'etcd-stays-in-line', expect: unavailable('an abandoned entry blocks the queue') },
    {
      lock: 'zookeeper-stays-in-line',
      expect: unavailable('an abandoned entry blocks the queue for as long as its session lasts'),
    },
  ],
});
