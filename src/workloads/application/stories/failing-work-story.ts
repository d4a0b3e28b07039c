/**
 * The work of an application fails in each way in turn. A broken connection comes first, since many
 * clients ignore a status.
 */

import { type Application, patienceOf, startsWithStory } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import { needsWorkAddress, type Objection } from '../../../model/objection.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { onHolder, RIVAL_ENTERS, SLACK, story } from './application-steps.ts';

/** Retries fail for this long. */
const FAILING_TIME: Millis = 10_000;

/** @returns the reason if the application cannot be asked this */
export const failingWorkStory = (application: Application): Story | Objection => {
  const { callsWork, handsOver, workStatement: shape, takeoverLimit, interval } = application;
  if (!callsWork) return needsWorkAddress('needs work that the test can make fail');
  const failure = (how: 'reset' | 'status'): Step => ({
    ...onHolder(application, how, SLACK),
    inject: { kind: 'fail-work', contender: 'the holder', how, atMost: FAILING_TIME },
  });
  // The copy that has failed may re-enter its own lock, so only another one shows that the lock is
  // free.
  const next = {
    when: handsOver ? RIVAL_ENTERS : ({ on: 'event', type: 'enter' } as const),
    limit: takeoverLimit + FAILING_TIME + interval,
  };
  const ofStatement: Step[] =
    shape && handsOver
      ? [
          {
            name: 'statement',
            ...next,
            inject: { kind: 'fail-statement', contender: 'the holder', shape },
          },
        ]
      : [];
  const sequel: Step[] = startsWithStory(application)
    ? [
        {
          name: 'next-holder',
          ...next,
          limit: application.worksOnce ? patienceOf(application) + FAILING_TIME : next.limit,
          let: [],
        },
      ]
    : [
        { ...failure('status'), ...next },
        ...ofStatement,
        { name: 'next-holder', ...next, let: [] },
      ];
  const base = story(application, {
    steps: [failure('reset'), ...sequel],
    meeting: ['reset'],
    expect: holds('failed work frees the lock, as successful work does'),
  });
  return application.jobs ? base : { ...base, recovery: { ...base.recovery, grants: 0 } };
};
