/**
 * The scenarios `kill-after-work` and `lost-answer`, for an application whose jobs call the work
 * address, as they would call a payment API. In both, one call takes effect, and the instance never
 * learns that: it is killed, or the connection breaks.
 *
 * For example, a worker charges a card, and dies before it has deleted the job. The queue hands the
 * job out again, and only an idempotency key keeps the second charge from taking effect.
 */

import type { Application } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import type { Scenario, Step, Story } from '../../../model/scenario.ts';
import { NOW, onHolder, STEP_SLACK, storyOf } from './application-steps.ts';

const KILL_AFTER_WORK = 'kill-after-work';
const LOST_ANSWER = 'lost-answer';

/** Work that recurs by itself, such as a report every minute, has no call that must not repeat. */
const hasJobsThatCall = (application: Application | undefined): boolean =>
  application?.jobs !== undefined && application.callsWork;

/**
 * These scenarios have no `stories`, since `unansweredWorkStory` builds the story from the name.
 */
export const unansweredWorkScenarios = (application: Application | undefined): Scenario[] => {
  if (!hasJobsThatCall(application)) return [];
  const withoutStories = { sources: [], locks: [], stories: {} };
  return [
    {
      name: KILL_AFTER_WORK,
      sentence: 'A worker dies after its call has taken effect.',
      story:
        "The work address carries out A's call, and A is killed before it can record that. The job must not take effect again.",
      ...withoutStories,
    },
    {
      name: LOST_ANSWER,
      sentence: "The answer to a worker's call is lost.",
      story:
        "The work address carries out A's call, and the connection breaks before the answer. The job must not take effect again.",
      ...withoutStories,
    },
  ];
};

const stepsOf = (scenario: string, application: Application): Step[] | undefined => {
  const onCall = onHolder(application, 'unanswered', STEP_SLACK);
  if (scenario === LOST_ANSWER) {
    return [
      { ...onCall, inject: { kind: 'fail-work', contender: 'the holder', how: 'lost-answer' } },
    ];
  }
  if (scenario !== KILL_AFTER_WORK) return undefined;
  // The instance starts again at once, since some queues look for abandoned jobs only at a start.
  return [
    { ...onCall, inject: { kind: 'kill-contender', contender: 'the holder', afterWork: true } },
    { name: 'back', when: NOW, limit: STEP_SLACK, heal: [onCall.name] },
  ];
};

/**
 * The steps of such a scenario, and undefined for any other. No step waits for the job to come
 * again, since the end of the run does that (stage/settle-work.ts).
 */
export const unansweredWorkStory = (
  scenario: string,
  application: Application,
): Story | undefined => {
  const steps = hasJobsThatCall(application) ? stepsOf(scenario, application) : undefined;
  if (!steps) return undefined;
  const story = storyOf(application, {
    steps,
    expect: holds('a job that comes again has the same idempotency key'),
  });
  // `kill-holder` and `work-fails` already demand that other work goes on.
  return { ...story, recovery: { ...story.recovery, grants: 0 } };
};
