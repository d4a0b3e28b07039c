/**
 * The main argument against leases: a holder is stopped for longer than its lease, and then
 * continues as if it had the lock.
 */
import { defineScenario, holds, type Story, violates, wherever } from '../src/index.ts';
import { ALWAYS_GRANTED_WITH_OVERRUN } from './broken-locks.ts';
import { B_ASKS, oneHolder, onSeveralRedisServers } from './story-parts.ts';

export const stoppedHolder: Story = {
  workload: oneHolder(1_000),
  steps: [
    {
      name: 'stop',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'done', atMost: 900 },
      inject: { kind: 'stop-contender', contender: 'c1' },
    },
    B_ASKS,
    { name: 'go', when: { on: 'event', type: 'exit', by: 'c2' }, heal: ['stop'] },
  ],
  recovery: { grants: 2, within: 5_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: violates(
    'mutual-exclusion:overrun',
    'a stopped holder cannot know that its lease has ended',
  ),
};

/**
 * On PostgreSQL some locks last as long as their connection, others as long as a lease. The pause
 * lasts until the lease has ended and c2 has had three answers. By then c2 has entered, or it never
 * will.
 */
export const stoppedOnPostgresql: Story = {
  ...stoppedHolder,
  steps: [
    ...stoppedHolder.steps.slice(0, 2),
    { name: 'over', when: { on: 'previous', plus: 'ttl' }, let: [] },
    { name: 'go', when: { on: 'event', type: 'done', by: 'c2', count: 3 }, heal: ['stop'] },
  ],
  expectOf: { session: holds('the connection stays open, so the server keeps the lock') },
};

/** Sessions last at least a second, and expire a little late. */
export const stoppedOnZookeeper: Story = {
  ...stoppedHolder,
  workload: { ...stoppedHolder.workload, ttl: 3_000 },
};

// One attempt, with a long timeout: a slow machine must not look like a node that does not answer.
const story: Story = { options: { nodeTimeout: '300' }, ...stoppedHolder };

export default defineScenario({
  name: 'pause-holder',
  sentence: 'A holder is stopped for longer than its lease, and then continues.',
  story:
    'A enters and is stopped with SIGSTOP, as by a GC pause or a suspended machine. Its lease expires, and B enters. ' +
    'A continues, and writes the value that it computed earlier. ' +
    "No lock with a lease survives this by itself: the resource must reject A's write. " +
    'A PostgreSQL session lasts as long as its connection, and keeps B out.',
  sources: [
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#protecting-a-resource-with-a-lock',
    'https://antirez.com/news/101',
  ],
  locks: ['single', 'sentinel', 'redlock'],
  stories: {
    ...wherever(['sole-server'], story),
    ...wherever(['sole-server', 'connection-locks'], stoppedOnPostgresql),
    ...onSeveralRedisServers(story),
    etcd: story,
    'zookeeper-single': stoppedOnZookeeper,
  },
  broken: [ALWAYS_GRANTED_WITH_OVERRUN],
});
