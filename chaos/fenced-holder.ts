/**
 * The purpose of fencing tokens: a holder is stopped beyond its lease, as in pause-holder, and the
 * resource rejects its late write.
 */
import { defineScenario, type Story, violates, wherever } from '../src/index.ts';
import { stoppedHolder, stoppedOnPostgresql, stoppedOnZookeeper } from './pause-holder.ts';

const fenced = (story: Story): Story => ({
  ...story,
  workload: { ...story.workload, fenced: true },
  expect: violates(
    'mutual-exclusion:overrun',
    'a token does not keep a second holder out, but stops the first from writing',
  ),
});
const story = fenced(stoppedHolder);

export default defineScenario({
  name: 'fenced-holder',
  sentence:
    'A holder is stopped for longer than its lease, and the resource checks fencing tokens.',
  story:
    'A enters and is stopped, as by a GC pause. Its lease expires, and B enters with a higher token and reads. ' +
    'A continues, and writes the value that it computed earlier. ' +
    'There are still two holders, but the resource has seen the higher token and rejects the write. The data is safe.',
  sources: [
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#making-the-lock-safe-with-fencing',
  ],
  locks: ['single-fenced', 'redlock-fenced'],
  stories: {
    ...wherever(['sole-server'], story),
    ...wherever(['sole-server', 'connection-locks'], fenced(stoppedOnPostgresql)),
    // With one attempt, a slow machine must not look like a node that does not answer.
    independent: { ...story, options: { nodeTimeout: '300' } },
    etcd: story,
    // Otherwise the holder may learn of the loss as soon as it continues, and write nothing.
    'zookeeper-single': { ...fenced(stoppedOnZookeeper), options: { lost: 'stay' } },
  },
  broken: [
    {
      lock: 'single-same-token',
      expect: violates(
        ['mutual-exclusion:overrun', 'fencing', 'ledger'],
        'the resource cannot order tokens that do not increase',
      ),
    },
  ],
});
