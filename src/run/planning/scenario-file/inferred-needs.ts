/**
 * A story's `needs` list the features that a lock must have, and the story is skipped for a lock
 * that lacks one. Built-in stories state their needs. A user's story may leave them out, so the
 * most common one, `renewal`, is inferred from its steps.
 */

import type { Scenario, Story } from '../../../model/scenario.ts';
import { expectsOverrun, injects, isExtended, waitsFor } from '../story-steps.ts';

/**
 * Two kinds of story need a lock that renews its lease. One cuts a holder off until its lease has
 * ended, which tests nothing unless the lock would have renewed it. The other extends the lease
 * during a fault, which a custom lock can do only by its own renewal.
 */
const withRenewal = (story: Story): Story => {
  const { needs = [], steps } = story;
  const [first] = steps;
  const cutsOffHolder =
    first?.detain &&
    waitsFor(first, 'enter') &&
    injects(first, 'cutsLinks') &&
    expectsOverrun(story);
  const extendsInFault = isExtended(story) && steps.some((step) => 'inject' in step);
  return (cutsOffHolder || extendsInFault) && !needs.includes('renewal')
    ? { ...story, needs: [...needs, 'renewal'] }
    : story;
};

export const withInferredNeeds = (scenario: Scenario): Scenario => ({
  ...scenario,
  stories: Object.fromEntries(
    Object.entries(scenario.stories).map(([topology, story]) => [topology, withRenewal(story)]),
  ),
});
