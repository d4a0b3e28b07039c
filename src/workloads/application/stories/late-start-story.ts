/**
 * The story of an application whose new instance starts while a server is down. The test cannot
 * make the old instance leave the work to the new one, so it kills it.
 */

import type { Application } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import type { Objection } from '../../../model/objection.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { NOW, STEP_SLACK, storyOf } from './application-steps.ts';

export const lateStartStory = (
  application: Application,
  _: TopologyKind,
  usualStory: Story | undefined,
): Story | Objection | undefined => {
  if (!usualStory) return undefined;
  const { handsOver, jobs, worksOnce, period, lease = 0, interval } = application;
  if (!(handsOver || jobs) || worksOnce || period !== undefined) {
    return { why: 'needs work that keeps coming, and that any instance can take' };
  }
  // The lock of the killed instance may last for one more lease.
  const atLatest = lease + 2 * interval + STEP_SLACK;
  const workOf = (by: string, count = 1) =>
    ({ when: { on: 'event', type: 'exit', by, count }, atLatest, limit: atLatest }) as const;
  const outage = usualStory.steps.filter((step) => 'inject' in step || 'await' in step);
  const steps: Step[] = [
    { name: 'started', ...workOf('c1'), let: [] },
    ...outage.map((step) => ({ ...step, when: NOW })),
    // Its first hold may have begun before the server was down.
    { name: 'works', ...workOf('c1', 2), let: [] },
    { name: 'gone', when: NOW, inject: { kind: 'kill-contender', contender: 'c1' } },
    { name: 'start', when: NOW, let: ['c2'] },
    { name: 'back', ...workOf('c2'), heal: ['down', 'gone'] },
  ];
  const expect = holds('the other servers are enough to grant the lock');
  const workload = { waiting: ['c2'], roles: { c2: { connects: 'late' } } } as const;
  return { ...storyOf(application, { steps, expect, workload }), coverage: usualStory.coverage };
};
