import { expect, it } from 'vitest';
import type { Story } from '../../model/scenario.ts';
import { dependsOnTiming, runsAlone } from './timed.ts';

const delayedBy = (latency: number): Story =>
  ({
    steps: [
      {
        name: 'slow',
        when: { on: 'previous' },
        inject: { kind: 'latency', nodes: 'all', latency },
      },
    ],
  }) as unknown as Story;

it('gives the machine to a story with a threshold, or with a delay that other runs would hide', () => {
  expect(runsAlone(delayedBy(40))).toBe(false);
  expect(runsAlone(delayedBy(10))).toBe(true);
  expect(runsAlone({ ...delayedBy(40), thresholds: ['wait.p99 < 9 s'] })).toBe(true);
});

it('shares out shards without regard to delays, which the seed may draw', () => {
  expect(dependsOnTiming(delayedBy(10))).toBe(false);
});
