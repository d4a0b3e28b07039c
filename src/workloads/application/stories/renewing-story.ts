/** The story of `failover-renewing` for an application: its holder works on through the failover. */

import { FAILOVER_TIME } from '../../../faults/server-failures/lock-losses.ts';
import type { Application } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import type { Objection } from '../../../model/objection.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { awaitsPromotion } from '../../../run/planning/story-steps.ts';
import { onHolder, STEP_SLACK, storyOf, whyCannotHold } from './application-steps.ts';

export const renewingStory = (
  application: Application,
  _: TopologyKind,
  usualStory: Story | undefined,
): Story | Objection | undefined => {
  if (!usualStory) return undefined;
  const { renews, lease, period, isLeaseSeen } = application;
  if (!renews || lease === undefined || period !== undefined) {
    return { why: 'needs a lock that renews its lease, and none was seen' };
  }
  // A lease that was timed by a takeover may be twice the real one, and end during the outage.
  if (!isLeaseSeen) return { why: 'needs the exact lease, and the servers did not show it' };
  const { steps: usualSteps, servers, coverage } = usualStory;
  // The holder leaves with the last step: after the outage, the promotion, and one more lease.
  const holdTime = Math.round(1.5 * lease) + FAILOVER_TIME;
  const steps: Step[] = [
    {
      ...onHolder(application, 'inside', holdTime),
      detain: { gate: 'exit', until: 'time-up', atMost: holdTime + STEP_SLACK },
      let: [],
    },
    ...usualSteps.filter((step) => 'inject' in step || awaitsPromotion(step)),
    { name: 'watched', when: { on: 'previous', plus: 'ttl' }, limit: STEP_SLACK, let: [] },
  ];
  const expect = holds('the servers still have the lock, and there is time to renew it');
  return (
    whyCannotHold(application, holdTime) ?? {
      ...storyOf(application, { steps, expect, unhealed: true }),
      ...(servers && { servers }),
      coverage,
    }
  );
};
