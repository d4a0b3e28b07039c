/** The holder's process dies. The lock must end without it. */
import { defineScenario, holds, type Story } from '../src/index.ts';
import { DEAD_OWNER } from './broken-locks.ts';
import { oneHolder, onSeveralRedisServers } from './story-parts.ts';

const story: Story = {
  workload: oneHolder(3_000, {}, ['c2', 'c3']),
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
    ...onSeveralRedisServers(story),
    'postgresql-single': story,
    other: story,
  },
  broken: [DEAD_OWNER],
});
