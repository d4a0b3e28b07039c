/**
 * For work that is due once, or once in a period. Each run holds one request of c2 back on its way
 * to the lock, until c1 has done the work. A copy that checks before it locks then does the work
 * again.
 */

import { type Application, startsWithStory, USUAL_WORK } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import type { Scenario, Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { after, beforeTimers, linger, NOW, SLACK, story } from './application-steps.ts';

const NAME = /^slow-copy-(\d+)$/;
/**
 * A command may take this long to start and do its work. It never ends if the slow copy has the
 * lock already.
 */
const COMMAND_LIMIT: Millis = 15_000;

export const slowCopyScenarios = (application: Application | undefined): Scenario[] =>
  (application?.approach ?? []).map((_, index) => ({
    name: `slow-copy-${index + 1}`,
    sentence: 'A copy is slow between its check and its lock.',
    story: 'One request of B is held back until A has done the work. B must not do it again.',
    sources: [],
    locks: [],
    stories: {},
  }));

/** The slow request must arrive after the rival's release, and before the period ends. */
const inOnePeriod = (slow: Step, application: Application): Step[] => {
  const { interval } = application;
  const late: Step = {
    name: 'late',
    when: after(Math.min(3_000, Math.round(interval / 3))),
    heal: [slow.name],
  };
  const rest = [late, { ...linger, when: after(2_000) }];
  if (startsWithStory(application)) return [...beforeTimers(application), slow, ...rest];
  const done: Step = { name: 'done', when: { on: 'event', type: 'exit' }, limit: SLACK, let: [] };
  return [done, { ...slow, when: after(USUAL_WORK), limit: 4 * interval }, ...rest];
};

/** The number counts back from the work. Undefined for any other scenario. */
export const slowCopyStory = (scenario: string, application: Application): Story | undefined => {
  const request = application.approach?.toReversed()[Number(NAME.exec(scenario)?.[1]) - 1];
  if (!request) return undefined;
  const slow: Step = {
    name: 'slow',
    when: NOW,
    limit: SLACK,
    inject: { kind: 'hold-request', contender: 'c2', ...request },
  };
  const outline = {
    meeting: [],
    expect: holds('a copy checks under its lock whether the work is done'),
  };
  if (!application.worksOnce) {
    return story(application, { steps: inOnePeriod(slow, application), ...outline });
  }
  const ended = (by: string) =>
    ({ when: { on: 'event', type: 'rerun', by }, atLatest: COMMAND_LIMIT }) as const;
  const steps: Step[] = [
    slow,
    { name: 'rival', when: NOW, let: ['c1'] },
    { name: 'late', ...ended('c1'), heal: ['slow'] },
    { name: 'over', ...ended('c2'), let: [] },
  ];
  const base = story(application, { steps, ...outline });
  return { ...base, workload: { ...base.workload, waiting: ['c1', 'c2'] } };
};
