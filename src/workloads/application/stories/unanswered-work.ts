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
import type { Step } from '../../../model/scenario.ts';
import {
  type FurtherScenario,
  NOW,
  onHolder,
  STEP_SLACK,
  storyOf,
  withoutFurtherGrants,
} from './application-steps.ts';

interface UnansweredWork extends Omit<FurtherScenario, 'storyOn'> {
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
export const unansweredWorkScenarios = (application: Application): FurtherScenario[] => {
  if (!application.jobs || !application.callsWork) return [];
  return SCENARIOS.map(({ stepsFrom, ...description }) => {
    const story = storyOf(application, {
      steps: stepsFrom(onHolder(application, 'unanswered', STEP_SLACK)),
      expect: holds('a job that comes again has the same idempotency key'),
    });
    // `kill-holder` and `work-fails` already demand that other work goes on.
    return { ...description, storyOn: () => withoutFurtherGrants(story) };
  });
};
