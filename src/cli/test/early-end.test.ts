import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import type { Story } from '../../model/scenario.ts';
import { breachedRun, FOREIGN_DELETE, failedRun } from '../../report/breach.fixture.ts';
import { endsTest, redundantRuns } from './early-end.ts';

const storyOf = (scenario: string) =>
  SCENARIOS.find(({ name }) => name === scenario)?.stories.single as Story;
const breach = breachedRun('latency', FOREIGN_DELETE);
const overlap = failedRun({ scenario: 'baseline', mistakes: ['mutual-exclusion:split-brain'] });
const unexplained = failedRun({ ...overlap, causeUnknown: true });
const limit = failedRun({ mistakes: [] });

it.each([
  ['baseline', breach, [], true],
  ['baseline', overlap, [], true],
  ['baseline', breach, [FOREIGN_DELETE.name], false],
  ['baseline', unexplained, [], false],
  ['long-work', breach, [], false],
  ['pause-holder', breach, [], false],
])('ends the test only for a new bug without a fault (%s, %#)', (scenario, run, ignored, ends) => {
  expect(endsTest(run, storyOf(scenario), ignored)).toBe(ends);
});

it('tells the bug once, and keeps limits and other breaches', () => {
  const echoes = [{ ...breach }, overlap, unexplained];
  const other = breachedRun('kill-holder', { ...FOREIGN_DELETE, name: 'residue:no-expiry' });
  expect([...redundantRuns(breach, [...echoes, breach, limit, other], [])]).toEqual(echoes);
});

it('prefers a breach to the bare overlap that it explains, unless it is ignored', () => {
  expect([...redundantRuns(overlap, [overlap, breach], [])]).toEqual([overlap]);
  expect([...redundantRuns(overlap, [overlap, breach], [FOREIGN_DELETE.name])]).toEqual([]);
});
