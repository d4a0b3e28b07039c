/** A small service and handmade runs of it, so that the sweep of the data needs no servers. */

import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, vi } from 'vitest';
import type { CallProfile, DataTrial, RaceLine } from '../../model/data.ts';
import type { Breach } from '../../model/duty.ts';
import type { Story } from '../../model/scenario.ts';
import type { RunResult } from '../../model/verdict.ts';
import { result } from '../../report/result.fixture.ts';
import type { StoryRun } from '../../search/story-runner.ts';
import type { CaseOutcome, RunOutcomes } from './case-outcomes.ts';
import * as caseOutcomes from './case-outcomes.ts';
import type { DataService } from './data-service.ts';

export const SERVICE: DataService = {
  source: { kind: 'program', command: ['shop'], data: 'postgresql' },
  on: 'single',
  ttl: 2_000,
};

/** A call with three writes. No server shows a lease, and each trial needs a run of its own. */
export const CALLS: CallProfile = {
  requests: ['first', 'second', 'third'].map((shape) => ({
    node: 'data',
    shape,
    count: 1,
    writes: true,
  })),
  first: [],
  second: [],
  repeats: true,
  background: [],
  gap: 0,
  isAsync: false,
  restores: false,
};

export const PREFLIGHT = result({ verdict: 'holds', checks: [], folder: 'preflight' });

/** A lock keeps the second call out at first, and lets it in after a second. */
export const HOLDS: CaseOutcome = {
  result: 'holds',
  race: { barrier: 'redis-1', enteredAfter: 1_000 } as RaceLine,
};

export const breaking = (name: Breach['name']): CaseOutcome => ({
  ...HOLDS,
  result: 'broken',
  breach: { name, advice: '', proof: [] },
});

/** Decides what a trial shows. Undefined means that its run fails there. */
export type Play = (trial: DataTrial) => CaseOutcome | undefined;

type HandmadeRun = RunResult & RunOutcomes;

/** Call it once in a test file. A handmade run has no history, and carries its outcomes instead. */
export const useHandmadeRuns = (): void => {
  beforeEach(() => {
    vi.spyOn(caseOutcomes, 'outcomesIn').mockImplementation(async (run) => run as HandmadeRun);
  });
  afterEach(() => {
    vi.restoreAllMocks();
  });
};

export const playStory = async (
  { steps }: Story,
  isWanted: StoryRun['isWanted'],
  play: Play,
): Promise<HandmadeRun> => {
  const cases = new Map<string, CaseOutcome>();
  const run = { ...PREFLIGHT, folder: 'run', cases, profile: undefined };
  await setImmediate();
  for (const step of steps) {
    if (isWanted && !(await isWanted(step.name, 'no history'))) continue;
    const outcome = 'trial' in step && step.trial.data && play(step.trial.data);
    if (!outcome) return { ...run, failure: 'redis-1 did not start' };
    cases.set(step.name, outcome);
  }
  return run;
};
