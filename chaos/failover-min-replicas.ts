/** min-replicas-to-write checks that replicas are connected, not that they have the key. */
import { defineScenario, holds, type Servers, type Story } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { lostWithPrimary } from './failover.ts';
import { THROUGH_FAILOVER } from './story-parts.ts';

/** `lag` is the number of seconds for which the primary still counts a silent replica. */
const minReplicas = (lag: string): Servers => ({
  redis: { 'min-replicas-to-write': '1', 'min-replicas-max-lag': lag },
});
const sources = [
  'https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/#example-2-basic-setup-with-three-boxes',
];

const killed = (direction: 'downstream' | 'both', why: string): Story => ({
  ...lostWithPrimary({ direction }, why),
  // The default of Redis. It leaves time to take the lock before the cut is noticed.
  servers: minReplicas('10'),
});

export default [
  defineScenario({
    name: 'failover-min-replicas',
    sentence:
      'min-replicas-to-write, with only the direction from the primary to its replicas cut.',
    story:
      'Traffic from the primary to its replicas is dropped, and traffic in the other direction passes. ' +
      'So the replicas look healthy, and the setting rejects no write. The primary dies, and a replica without the key is promoted.',
    sources,
    locks: ['sentinel'],
    stories: {
      sentinel: killed('downstream', 'the replicas looked healthy, but did not have the key'),
    },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'failover-min-replicas-lag',
    sentence:
      'min-replicas-to-write, with both directions cut: the lock is taken before the primary notices.',
    story:
      'The primary is cut off from its replicas, and does not notice for max-lag seconds. ' +
      'A lock that it grants in that time is lost when it dies.',
    sources,
    locks: ['sentinel'],
    stories: {
      sentinel: killed('both', 'the primary had not noticed yet that its replicas were gone'),
    },
    broken: [ALWAYS_GRANTED],
  }),
  defineScenario({
    name: 'failover-min-replicas-late',
    sentence:
      'min-replicas-to-write, with both directions cut: the lock is requested after the primary has noticed.',
    story:
      'As failover-min-replicas-lag, but three seconds later. ' +
      'The primary now rejects every write (NOREPLICAS), so it grants no lock that could be lost. ' +
      'From this point on, the setting protects the lock.',
    sources,
    locks: ['sentinel'],
    stories: {
      sentinel: {
        servers: minReplicas('1'),
        workload: { ...THROUGH_FAILOVER, waiting: ['c1', 'c2', 'c3'] },
        steps: [
          {
            name: 'cut',
            when: { on: 'previous' },
            inject: { kind: 'cut-replication', direction: 'both' },
          },
          { name: 'late', when: { on: 'previous', plus: 3_000 }, let: ['c1', 'c2', 'c3'] },
          { name: 'tried', when: { on: 'event', type: 'invoke', count: 9 }, heal: ['cut'] },
        ],
        recovery: { grants: 3, within: 15_000 },
        coverage: { faultsMeetLiveLock: false },
        expect: holds('the primary rejects writes while it has no replica'),
      },
    },
    broken: [ALWAYS_GRANTED],
  }),
];
