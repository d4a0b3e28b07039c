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
import { NOW, onHolder, STEP_SLACK, storyOf, withoutFurtherGrants } from './application-steps.ts';

interface UnansweredWork extends Pick<Scenario, 'name' | 'sentence' | 'story'> {
  /** @param onCall the trigger of a step that begins when a holder calls the work address */
  readonly stepsFrom: (onCall: ReturnType<typeof onHolder>) => Step[];
}

/** No step waits for the job to come again, since stage/settle-work.ts does that at the end. */
const SCENARIOS: readonly UnansweredWork[] = [
  {
    name: 'kill-after-work',
    sentence: 'A worker dies after its call has taken effect.',
    story:
      "The mock API carries out A's call, and A is killed before it can record that. The job must not take effect again.",
    stepsFrom: (onCall) => [
      { ...onCall, inject: { kind: 'kill-contender', contender: 'the holder', afterWork: true } },
      // It starts again at once, since some queues look for abandoned jobs only at a start.
      { name: 'back', when: NOW, limit: STEP_SLACK, heal: [onCall.name] },
    ],
  },
  {
    name: 'lost-answer',
    sentence: "The answer to a worker's call is lost.",
    story:
      "The mock API carries out A's call, and the connection breaks before the answer. The job must not take effect again.",
    stepsFrom: (onCall) => [
      { ...onCall, inject: { kind: 'fail-work', contender: 'the holder', how: 'lost-answer' } },
    ],
  },
];

/** Work that recurs by itself, such as a report every minute, has no call that must not repeat. */
const scenariosFor = (application: Application | undefined): readonly UnansweredWork[] =>
  application?.jobs && application.callsWork ? SCENARIOS : [];

/** A scenario's `stories` are for locks. An application gets one from `unansweredWorkStory`. */
const ONLY_FOR_APPLICATIONS = { sources: [], locks: [], stories: {} };

export const unansweredWorkScenarios = (application: Application | undefined): Scenario[] =>
  scenariosFor(application).map(({ name, sentence, story }) => ({
    name,
    sentence,
    story,
    ...ONLY_FOR_APPLICATIONS,
  }));

/** Undefined for any other scenario. */
export const unansweredWorkStory = (
  scenarioName: string,
  application: Application,
): Story | undefined => {
  const scenario = scenariosFor(application).find(({ name }) => name === scenarioName);
  if (!scenario) return undefined;
  const story = storyOf(application, {
    steps: scenario.stepsFrom(onHolder(application, 'unanswered', STEP_SLACK)),
    expect: holds('a job that comes again has the same idempotency key'),
  });
  // `kill-holder` and `work-fails` already demand that other work goes on.
  return withoutFurtherGrants(story);
};
