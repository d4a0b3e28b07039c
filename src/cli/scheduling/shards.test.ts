/** The catalogue, shared out by what each scenario usually takes. */
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { type Load, shareOut } from './share-out.ts';
import { dependsOnTiming } from './timed.ts';
import usualSeconds from './usual-seconds.json' with { type: 'json' };
import { usualTimeOf } from './usual-time.ts';

it('keeps four machines busy for about as long', () => {
  const loads = SCENARIOS.flatMap(({ name, locks, broken = [], stories }) =>
    [...locks, ...broken].map(
      (): Load => ({
        time: usualTimeOf(name),
        alone: Object.values(stories).some(dependsOnTiming),
      }),
    ),
  );
  const parts = shareOut(loads, 4);
  const times = [1, 2, 3, 4].map((part) =>
    loads.reduce((sum, { time }, place) => sum + (parts[place] === part ? time : 0), 0),
  );
  expect(Math.max(...times)).toBeLessThan(1.1 * Math.min(...times));
});

it('knows how long each takes, and none that is gone', () => {
  expect(Object.keys(usualSeconds).sort()).toEqual(SCENARIOS.map(({ name }) => name).sort());
});
