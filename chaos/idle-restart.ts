/**
 * A server is restarted while the lock is free. Clients may use outdated connections and cached
 * scripts, and its counters may be reset.
 */
import {
  defineScenario,
  holds,
  type Story,
  unavailable,
  violates,
  wherever,
} from '../src/index.ts';
import { takingTurns } from './story-parts.ts';

const ALL = ['c1', 'c2', 'c3'] as const;

const story = (ttl: number, within = 8_000): Story => ({
  workload: takingTurns(3, ttl),
  steps: [
    { name: 'idle', when: { on: 'gate', gate: 'acquire', after: 4 }, keep: ALL },
    {
      name: 'restart',
      when: { on: 'previous' },
      inject: { kind: 'kill', nodes: 'all', how: 'stop' },
    },
    { name: 'back', when: { on: 'previous' }, heal: ['restart'] },
    { name: 'on', when: { on: 'previous' }, let: ALL },
  ],
  recovery: { grants: 4, within },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('the lock was free, so nothing is lost'),
});

const counts: Story['expectOf'] = {
  fenced: violates('fencing', 'the counter is reset, and a token is issued twice'),
};

export default defineScenario({
  name: 'idle-restart',
  sentence: 'The servers are restarted while the lock is free.',
  story:
    'All instances have released the lock, and the servers are restarted, as for an update. ' +
    'Then the instances ask for the lock again. ' +
    'They must reconnect and reload their scripts, and must not take fencing tokens from a counter that Redis has lost.',
  sources: ['https://github.com/leandromoreira/redlock-rb/issues/148'],
  locks: ['single', 'single-fenced', 'redlock', 'redlock-fenced'],
  stories: {
    ...wherever(['sole-server'], story(6_000, 15_000)),
    single: { ...story(3_000), expectOf: counts },
    independent: { ...story(3_000), expectOf: counts },
    'etcd-single': story(3_000),
    'postgresql-single': story(3_000),
    other: story(3_000, 15_000),
  },
  broken: [
    {
      lock: 'single-cached-script',
      expect: unavailable('the server has lost the script, and the lock does not reload it'),
    },
    {
      lock: 'single-one-connection',
      expect: unavailable('its only connection ended with the server'),
    },
  ],
});
