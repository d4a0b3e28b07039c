/**
 * The server of a queue stays down until its clients have used up their retries. Its workers must
 * then take jobs again.
 */

import { type Application, startsWithStory } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { can, type TopologyKind } from '../../../model/topology.ts';
import { after, onHolder, SLACK, safeStayOf, story } from './application-steps.ts';

/** ioredis gives up a request after 10.5 s, and most other clients sooner. */
const OUTAGE: Millis = 13_000;

/** Undefined unless the application is a queue on servers without a failover. */
export const outageStory = (
  application: Application,
  topology: TopologyKind,
): Story | undefined => {
  const { jobs, callsWork, interval } = application;
  if (!jobs || !callsWork || startsWithStory(application) || can(topology, 'succession')) {
    return undefined;
  }
  const stay = Math.min(safeStayOf(application), 2 * interval + 1_000);
  const steps: Step[] = [
    // Jobs that pass this one show that no single job can block the queue.
    { ...onHolder(application, 'inside', stay), let: [] },
    {
      name: 'restart',
      when: after(stay + 500),
      limit: stay + SLACK,
      inject: { kind: 'kill', nodes: 'all' },
    },
    { name: 'back', when: after(OUTAGE), limit: OUTAGE + SLACK, heal: ['restart'] },
  ];
  return {
    ...story(application, { steps, expect: holds('its workers connect again') }),
    coverage: { faultsMeetLiveLock: false },
  };
};
