/**
 * The scenarios `slow-copy-1`, `slow-copy-2` and so on, for an application whose work is due once,
 * or once per period. They find a check that is made before the lock is taken, instead of under it.
 *
 * Two instances, c1 and c2, want to do the work. Each scenario holds back one of the queries that
 * c2 sends on its way to the lock, until c1 has done the work. If c2 has already checked that the
 * work is due, it then does it again. The preflight lists those queries in `approach`.
 */

import { type Application, startsWithStory, USUAL_WORK } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import {
  after,
  beforeTimers,
  type FurtherScenario,
  LET_OVERLAP_SHOW,
  NOW,
  STEP_SLACK,
  storyOf,
} from './application-steps.ts';

type Query = NonNullable<Application['approach']>[number];

/**
 * How long a step waits for a command to start, work and end. c1 never ends if the slow instance
 * has the lock already.
 */
const COMMAND_LIMIT: Millis = 15_000;

/** `slow-copy-1` delays the last query before the work, `slow-copy-2` the one before that. */
export const slowInstanceScenarios = (application: Application): FurtherScenario[] =>
  (application.approach ?? []).toReversed().map((query, index) => ({
    name: `slow-copy-${index + 1}`,
    sentence: 'An instance is slow between its check and its lock.',
    story: 'One request of B is held back until A has done the work. B must not do it again.',
    storyOn: () => storyWithSlow(query, application),
  }));

/**
 * The steps for periodic work. The slow query must arrive after c1's release, and before the period
 * ends.
 */
const inOnePeriod = (slow: Step, application: Application): Step[] => {
  const { interval } = application;
  const late: Step = {
    name: 'late',
    when: after(Math.min(3_000, Math.round(interval / 3))),
    heal: [slow.name],
  };
  const closingSteps = [late, { ...LET_OVERLAP_SHOW, when: after(2_000) }];
  // With a long period, the query is held back from just before the timers fire.
  const isPeriodLong = startsWithStory(application);
  if (isPeriodLong) return [...beforeTimers(application), slow, ...closingSteps];
  // With a short period, the query is held back after the end of a job, and so in the following
  // period.
  const done: Step = {
    name: 'done',
    when: { on: 'event', type: 'exit' },
    limit: STEP_SLACK,
    let: [],
  };
  return [done, { ...slow, when: after(USUAL_WORK), limit: 4 * interval }, ...closingSteps];
};

const storyWithSlow = (query: Query, application: Application): Story => {
  const slow: Step = {
    name: 'slow',
    when: NOW,
    limit: STEP_SLACK,
    inject: { kind: 'hold-request', contender: 'c2', ...query },
  };
  const outline = {
    // No fault has to hit while the lock is held, since the query comes before the lock.
    meeting: [],
    expect: holds('an instance checks under its lock whether the work is done'),
  };
  if (!application.worksOnce) {
    return storyOf(application, { steps: inOnePeriod(slow, application), ...outline });
  }
  // A `rerun` event says that an instance's command has ended.
  const untilEndOf = (by: string) =>
    ({ when: { on: 'event', type: 'rerun', by }, atLatest: COMMAND_LIMIT }) as const;
  // Both instances wait at first. c2 starts with the fault, and c1 when c2's query has been caught.
  // Healing the fault then lets that query through.
  const steps: Step[] = [
    slow,
    { name: 'rival', when: NOW, let: ['c1'] },
    { name: 'late', ...untilEndOf('c1'), heal: ['slow'] },
    { name: 'over', ...untilEndOf('c2'), let: [] },
  ];
  return storyOf(application, { steps, ...outline, workload: { waiting: ['c1', 'c2'] } });
};
