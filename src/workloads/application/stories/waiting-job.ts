/**
 * The scenario `failover-waiting-job`, for a worker whose jobs the test submits. A job that a worker
 * has already taken outlives a failover in that worker's memory. So this story keeps the worker away
 * from Redis, while a second instance runs only `--load`:
 *
 * 1. A job is submitted, and reaches the replica. It is the control, which must be done in the end.
 * 2. The replication is cut, and a further job is submitted.
 * 3. The primary is killed, the replica takes over, and the worker may connect again.
 */

import { nearestToFailoverOn } from '../../../faults/server-failures/lock-losses.ts';
import { type Application, startsWithStory } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import { PRODUCER, WAITING_JOB } from '../../../model/job-trials.ts';
import type { FaultSpec, Servers, Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import {
  after,
  type FurtherScenario,
  NOW,
  STEP_SLACK,
  storyOf,
  withoutFurtherGrants,
} from './application-steps.ts';

const WORKER = 'c1';
/** Longer than the pause between two runs of `--load`, so that one begins in this time. */
const TIME_TO_SUBMIT: Millis = 1_200;
/** A producer that waits for its replicas without a timeout never ends. */
const PRODUCER_LIMIT: Millis = 20_000;
/** Triggers a step when no `--load` is running. */
const LOAD_HAS_ENDED = { on: 'gate', gate: 'acquire', after: 0 } as const;

/**
 * Sentinel has two replicas. Only the one that it prefers lags, so that a producer which waits for
 * just one of them loses its job too.
 */
const LAGGING_REPLICA = 'redis-7';
const PREFERS_LAGGING: Servers = { nodes: { [LAGGING_REPLICA]: { 'replica-priority': '10' } } };

/** Under `at-most-once`, a job may be lost. */
const applies = (application: Application): boolean =>
  application.submitsJobs === true &&
  application.jobs?.promise !== 'at-most-once' &&
  !startsWithStory(application);

export const waitingJobScenarios = (application: Application): FurtherScenario[] =>
  applies(application)
    ? [
        {
          name: WAITING_JOB,
          sentence: 'The primary dies with a job that is still waiting.',
          story:
            'A job is submitted while the replica lags and no worker can take it. The primary is killed, and the replica takes over. If the job was confirmed, it must still be done.',
          storyOn: (topology) => waitingJobStory(application, topology),
        },
      ]
    : [];

/** Undefined unless the servers are a Redis with a replica. */
const waitingJobStory = (application: Application, topology: TopologyKind): Story | undefined => {
  if (!hasAbility(topology, 'redis')) return undefined;
  const failure = nearestToFailoverOn(topology);
  if ('whyNot' in failure || !failure.preparation) return undefined;
  const { preparation, fault, ending } = failure;
  const isSentinel = topology === 'sentinel';
  const cut: FaultSpec = { ...preparation.inject, ...(isSentinel && { to: [LAGGING_REPLICA] }) };
  const steps: Step[] = [
    // The worker's own `--load` must have ended, or it would hang when its connections are refused.
    { name: 'one-producer', when: LOAD_HAS_ENDED, keep: [WORKER] },
    {
      name: 'away',
      when: { on: 'event', type: 'exit' },
      atLatest: STEP_SLACK,
      inject: { kind: 'refuse', nodes: 'all', from: WORKER },
    },
    { name: 'control', when: after(TIME_TO_SUBMIT), let: [] },
    { name: preparation.name, when: LOAD_HAS_ENDED, inject: cut },
    { name: 'submit', when: after(TIME_TO_SUBMIT), let: [] },
    { name: 'submitted', when: LOAD_HAS_ENDED, atLatest: PRODUCER_LIMIT, keep: [PRODUCER] },
    // On a cluster, the busiest shard is the one with the queue.
    { ...fault, when: NOW, shard: 1 },
    ...ending,
    { name: 'back', when: NOW, heal: ['away'] },
  ];
  const story = storyOf(application, {
    steps: steps.map((step) => ({ ...step, limit: STEP_SLACK })),
    expect: holds('a job is confirmed only when it is safe, or is enqueued again'),
    unhealed: true,
    meeting: [],
    workload: { roles: { [PRODUCER]: { onlySubmits: true } } },
  });
  return { ...withoutFurtherGrants(story), ...(isSentinel && { servers: PREFERS_LAGGING }) };
};
