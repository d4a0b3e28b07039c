/**
 * The story of the scenario `idle-restart` for the workers of a job queue. The queue's server is
 * killed, and stays down until its clients have used up their retries. After it is back, the
 * workers must take jobs again.
 */

import { type Application, startsWithStory } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { after, onHolder, STEP_SLACK, safeHoldTimeOf, storyOf } from './application-steps.ts';

/** ioredis gives up a query after 10.5 s, and most other clients sooner. */
const OUTAGE_TIME: Millis = 13_000;

/**
 * Undefined unless the application is a busy queue whose jobs call WORK_URL, on servers without a
 * failover.
 */
export const outageStory = (
  application: Application,
  topology: TopologyKind,
): Story | undefined => {
  const { jobs, callsWork, interval } = application;
  const worksRarelyOrOnce = startsWithStory(application);
  const hasFailover = hasAbility(topology, 'succession');
  if (!jobs || !callsWork || worksRarelyOrOnce || hasFailover) return undefined;
  // Long enough for two more jobs to begin, but not so long that the job outlasts its lock.
  const holdTime = Math.min(safeHoldTimeOf(application), 2 * interval + 1_000);
  const steps: Step[] = [
    // First, without a fault, the test keeps one job running by not answering its call. Other jobs
    // that run meanwhile show that no single job can block the queue.
    { ...onHolder(application, 'inside', holdTime), let: [] },
    {
      name: 'restart',
      when: after(holdTime + 500),
      limit: holdTime + STEP_SLACK,
      inject: { kind: 'kill', nodes: 'all' },
    },
    { name: 'back', when: after(OUTAGE_TIME), limit: OUTAGE_TIME + STEP_SLACK, heal: ['restart'] },
  ];
  return {
    ...storyOf(application, { steps, expect: holds('its workers connect again') }),
    // The server is killed after that job, so the run counts even if no lock is held at that time.
    coverage: { faultsMeetLiveLock: false },
  };
};
