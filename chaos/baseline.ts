/** No fault at all: a lock must work under normal conditions first. */
import { defineScenario, type Story, violates, wherever } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { onSeveralRedisServers, withoutFault } from './story-parts.ts';

const story = withoutFault('there is no fault');

/**
 * Contenders leave the queue at once, and new ones arrive during each hold. Only that reveals a
 * queue in the wrong order.
 */
const queued: Story = {
  ...story,
  workload: { ...story.workload, hold: [300, 400] },
  options: { wait: '0' },
  recovery: { grants: 8, within: 30_000 },
};

export default defineScenario({
  name: 'baseline',
  sentence: 'No fault: four instances take turns.',
  story:
    'Four instances compete for one lock, without any fault. A lock that fails here has a bug.',
  sources: ['https://github.com/redisson/redisson/issues/2172'],
  locks: ['single', 'sentinel', 'redlock'],
  stories: {
    ...wherever(['sole-server'], story),
    ...onSeveralRedisServers(story),
    etcd: story,
    'zookeeper-single': queued,
  },
  broken: [
    ALWAYS_GRANTED,
    {
      lock: 'zookeeper-by-name',
      expect: violates('mutual-exclusion', 'the name of a later instance sorts first', [
        'ledger',
        'release',
      ]),
    },
    {
      lock: 'consul-unread-answer',
      expect: violates('mutual-exclusion:split-brain', 'it treats a refusal as a grant'),
    },
    {
      lock: 'consul-lock-index',
      expect: violates('fencing', 'the counter restarts with each key'),
    },
    {
      lock: 'semaphore-off-by-one',
      expect: violates('mutual-exclusion:split-brain', 'it admits a fourth holder'),
    },
    {
      lock: 'read-write-blind-writer',
      expect: violates('mutual-exclusion:split-brain', 'a writer enters beside a reader'),
    },
    {
      lock: 'once-per-period-released',
      expect: violates('once-per', 'each late timer finds the lock free', 'mutual-exclusion'),
    },
    {
      lock: 'election-in-seconds',
      expect: violates(
        'mutual-exclusion:split-brain',
        'its record looks expired at once',
        'release',
      ),
    },
    {
      lock: 'reentrant-inner-release',
      expect: violates('mutual-exclusion:split-brain', 'the inner release frees the lock'),
    },
  ],
});
