/**
 * Built-in stories declare what they need. A user's story may leave that out, so one need is
 * inferred from its shape.
 */
import type { Scenario, Story } from '../../../model/scenario.ts';
import { expectsOverrun, injects, isExtended, waitsFor } from '../story-steps.ts';

/**
 * Cutting off a holder until its lease has ended tests something only if the lock renews that
 * lease. And a lock that renews by itself can stand in for one that the test extends during a
 * fault.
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
