/** The purpose of fencing tokens: a holder is stopped beyond its lease, as in pause-holder, and the resource rejects its late write. */
import { defineScenario, type Story, violates, wherever } from '../src/index.ts';
import { stoppedHolder, stoppedOnPostgresql, stoppedOnZookeeper } from './pause-holder.ts';

const fenced = (story: Story): Story => ({
  ...story,
  workload: { ...story.workload, fenced: true },
  expect: violates('mutual-exclusion:overrun', 'a token does not keep a second holder out; it keeps the first from writing'),
});
const story = fenced(stoppedHolder);

export default defineScenario({
  name: 'fenced-holder',
  sentence: 'A holder is stopped for longer than its lease, and the resource checks fencing tokens.',
  story:
    'A enters and is stopped; its lease ends, B enters with a higher token and reads; A goes on and writes what it had worked out before. ' +
    'There are two holders all the same, but the resource has seen the higher token and refuses: the data is safe.',
  sources: ['https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#making-the-lock-safe-with-fencing'],
  locks: ['single-fenced'],
  stories: {
    ...wherever(['sole-server'], story),
    ...wherever(['sole-server', 'connection-locks'], fenced(stoppedOnPostgresql)),
    etcd: story,
    // Otherwise it may learn of the loss as soon as it continues, and write nothing.
    'zookeeper-single': { ...fenced(stoppedOnZookeeper), options: { lost: 'stay' } },
  },
  broken: [
    {
      lock: 'single-same-token',
      expect: violates(['mutual-exclusion:overrun', 'fencing', 'ledger'], 'tokens that do not grow tell the resource nothing'),
    },
  ],
});
