/**
 * Turns the `random` section of a scenario into ordinary steps, by drawing from the run's seed.
 * Each drawn fault becomes three steps: a wait, the fault while a holder is inside, and its
 * healing. The plan can then be printed, stored and replayed like any other.
 */

import { draw, drawOne, randomFrom } from '../../model/random.ts';
import type { Step, Story } from '../../model/scenario.ts';

export const withDrawnFaults = (story: Story, seed: string): Story => {
  const { random: randomFaults, ...rest } = story;
  const { ttl } = story.workload;
  if (!randomFaults) return story;
  const random = randomFrom(seed, 'random faults');
  const drawn = Array.from({ length: randomFaults.times }, (_, index): Step[] => {
    const inject = drawOne(random, randomFaults.faults);
    const wait = Math.round(draw(random, randomFaults.every));
    const healAfter = Math.round(draw(random, randomFaults.for));
    const name = `random-${index + 1}`;
    return [
      { name: `${name}-wait`, when: { on: 'previous', plus: wait }, let: [] },
      // A fault without a holder tests nothing. So the next holder is kept in its critical section
      // until the fault has taken effect, but for less than its lease.
      {
        name,
        when: { on: 'event', type: 'enter' },
        detain: { gate: 'exit', until: 'done', atMost: Math.round(ttl * 0.8) },
        inject,
      },
      { name: `${name}-heal`, when: { on: 'previous', plus: healAfter }, heal: [name] },
    ];
  });
  return { ...rest, steps: [...story.steps, ...drawn.flat()] };
};
