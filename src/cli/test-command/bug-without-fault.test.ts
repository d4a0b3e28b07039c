import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import type { Story } from '../../model/scenario.ts';
import { breachedRun, FOREIGN_DELETE, failedRun } from '../../report/breach.fixture.ts';
import { showsBugWithoutFault, spoiledRuns } from './bug-without-fault.ts';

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
])('recognises a new bug without a fault (%s, %#)', (scenario, run, ignored, isShown) => {
  expect(showsBugWithoutFault(run, storyOf(scenario), ignored)).toBe(isShown);
});

it('tells the bug once, and keeps limits and other breaches', () => {
  const echoes = [overlap, unexplained];
  const other = breachedRun('kill-holder', { ...FOREIGN_DELETE, name: 'residue:no-expiry' });
  expect([...spoiledRuns(breach, [...echoes, breach, limit, other], [])]).toEqual(echoes);
});

it('prefers a breach to the bare overlap that it explains, unless it is ignored', () => {
  expect([...spoiledRuns(overlap, [overlap, breach], [])]).toEqual([overlap]);
  expect([...spoiledRuns(overlap, [overlap, breach], [FOREIGN_DELETE.name])]).toEqual([]);
});

it('keeps a stall beside an overlap that needs no fault', () => {
  const stall = failedRun({ verdict: 'unavailable', exitCode: 2, mistakes: ['liveness'] });
  expect([...spoiledRuns(overlap, [overlap, unexplained, stall], [])]).toEqual([unexplained]);
});
