/**
 * The story of the scenario `work-fails` for an application. It checks that an instance releases
 * its lock when its work fails. The application's work is a call to the work address, so the test
 * can make it fail: by resetting the connection, then with an error status, and then, if it is
 * known, by failing an SQL statement of the work. The reset comes first, since many clients ignore
 * a status.
 */

import { type Application, startsWithStory } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import { needsWorkAddress, type Objection } from '../../../model/objection.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import { patienceOf } from '../../../model/takeover-waits.ts';
import type { Millis } from '../../../model/time.ts';
import {
  onHolder,
  RIVAL_ENTERS,
  STEP_SLACK,
  storyOf,
  withoutFurtherGrants,
} from './application-steps.ts';

/** The work keeps failing for this long, so that retries fail too. */
const FAILING_TIME: Millis = 10_000;

export const failingWorkStory = (application: Application): Story | Objection => {
  const { callsWork, handsOver, workStatement: shape, takeoverLimit, interval } = application;
  if (!callsWork) return needsWorkAddress('needs work that the test can make fail');
  // A step that waits for the next holder, and makes its calls fail.
  const failWork = (how: 'reset' | 'status'): Step => ({
    ...onHolder(application, how, STEP_SLACK),
    inject: { kind: 'fail-work', contender: 'the holder', how, atMost: FAILING_TIME },
  });
  // The instance that has failed may be able to re-enter its own lock. So if instances normally
  // take turns with the same key (`handsOver`), only another instance shows that the lock is free.
  const untilNextHolder = {
    when: handsOver ? RIVAL_ENTERS : ({ on: 'event', type: 'enter' } as const),
    limit: takeoverLimit + FAILING_TIME + interval,
  };
  const statementFailure: Step[] =
    shape && handsOver
      ? [
          {
            name: 'statement',
            ...untilNextHolder,
            inject: { kind: 'fail-statement', contender: 'the holder', shape },
          },
        ]
      : [];
  // Work that is rare, or is done only once, gets only the reset. Each further failure would need
  // another hold.
  const isRareOrOnce = startsWithStory(application);
  const sequel: Step[] = isRareOrOnce
    ? [
        {
          name: 'next-holder',
          ...untilNextHolder,
          limit: application.worksOnce
            ? patienceOf(application) + FAILING_TIME
            : untilNextHolder.limit,
          let: [],
        },
      ]
    : [
        { ...failWork('status'), ...untilNextHolder },
        ...statementFailure,
        { name: 'next-holder', ...untilNextHolder, let: [] },
      ];
  const base = storyOf(application, {
    steps: [failWork('reset'), ...sequel],
    meeting: ['reset'],
    expect: holds('failed work frees the lock, as successful work does'),
  });
  // A story normally ends by demanding further grants of the lock. Here only a job queue must show
  // those, since `next-holder` has already waited for the lock to be taken again.
  return application.jobs ? base : withoutFurtherGrants(base);
};
