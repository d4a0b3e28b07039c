/**
 * The scenario `restart-with-data`, for the workers of a queue on Redis. In `crash-restart`, Redis
 * comes back empty, which excuses every lost job. Here it syncs each write to its append-only file
 * before it replies, so only the application can lose a job.
 */

import { restartOn } from '../../../faults/server-failures/lock-losses.ts';
import { type Application, startsWithStory } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import { RESTART_WITH_DATA } from '../../../model/job-trials.ts';
import type { Servers, Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import {
  after,
  type FurtherScenario,
  onHolder,
  STEP_SLACK,
  safeHoldTimeOf,
  storyOf,
  withoutFurtherGrants,
} from './application-steps.ts';

const SYNCED_FILE = { appendonly: 'yes', appendfsync: 'always' };
/** No replica may take over meanwhile, since that would be an excuse again. */
const NO_FAILOVER: Servers = { promoteAfter: 60_000 };
/** Long enough for a job to end, and for another one to be submitted, while Redis is down. */
const OUTAGE_TIME: Millis = 2_000;

const applies = (application: Application): boolean =>
  application.jobs !== undefined && application.callsWork && !startsWithStory(application);

export const restartWithDataScenarios = (application: Application): FurtherScenario[] =>
  applies(application)
    ? [
        {
          name: RESTART_WITH_DATA,
          sentence: 'Redis is killed during a job, and comes back with all its data.',
          story:
            'Redis syncs every write to its append-only file. It is killed while a job is running, and starts again. No job may be lost.',
          storyOn: (topology) => restartWithDataStory(application, topology),
        },
      ]
    : [];

/** Undefined unless the servers are Redis. */
const restartWithDataStory = (
  application: Application,
  topology: TopologyKind,
): Story | undefined => {
  if (!hasAbility(topology, 'redis')) return undefined;
  const { fault } = restartOn(topology);
  const holdTime = Math.min(safeHoldTimeOf(application), OUTAGE_TIME / 2);
  const steps: Step[] = [
    { ...onHolder(application, fault.name, holdTime), inject: fault.inject },
    { name: 'back', when: after(OUTAGE_TIME), limit: STEP_SLACK, heal: [fault.name] },
    { name: 'on', when: { on: 'event', type: 'exit' }, atLatest: STEP_SLACK, let: [] },
  ];
  const story = storyOf(application, { steps, expect: holds('the server has kept every job') });
  return {
    ...withoutFurtherGrants(story),
    servers: { redis: SYNCED_FILE, ...(hasAbility(topology, 'succession') && NO_FAILOVER) },
    // That makes it a mild form of its situation, whose pass cannot stand in for `crash-restart`.
    coverage: { faultsMeetLiveLock: false },
  };
};
