/** The holder's process dies. The lock must end without it. */
import { defineScenario, holds, type Story, unavailable } from '../src/index.ts';

const story: Story = {
  workload: {
    contenders: 3,
    ttl: 3_000,
    hold: [60, 120],
    think: [20, 60],
    retry: [20, 60],
    waiting: ['c2', 'c3'],
    roles: { c1: { attempts: 1 } },
  },
  steps: [
    {
      name: 'rivals',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'another-exit', atMost: 2_500 },
      let: ['c2', 'c3'],
    },
    {
      name: 'kill',
      when: { on: 'event', type: 'done', f: 'acquire', by: 'c2' },
      atLatest: 500,
      inject: { kind: 'kill-contender', contender: 'c1' },
    },
  ],
  recovery: { grants: 4, within: 12_000, unhealed: true },
  coverage: { faultsMeetLiveLock: true },
  expect: holds("the lock ends with its lease, or with its holder's connection"),
};

export default defineScenario({
  name: 'kill-holder',
  sentence: 'A holder is killed, and another instance must take over.',
  story:
    'A holds the lock, and its process is killed. The system closes its connections. ' +
    "B enters when A's lease expires, or at once if the lock belongs to a connection.",
  sources: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#liveness-arguments',
  ],
  locks: ['single'],
  stories: {
    single: story,
    sentinel: story,
    managed: story,
    cluster: story,
    independent: story,
    'postgresql-single': story,
    other: story,
  },
  broken: [
    {
      lock: 'postgres-owner',
      expect: unavailable('the row names a dead owner until an operator clears it'),
    },
  ],
});
