/** Runs of a user's own lock, one for each kind of result, and a command that has made them. */

import type { TestFacts } from '../model/stored/test-facts.ts';
import type { RunResult } from '../model/verdict.ts';
import { builtInQuestionsOn } from './answer/built-in-questions.ts';
import { failedRun } from './breach.fixture.ts';
import type { CommandRuns, Reported } from './report.ts';
import { reported } from './reported.fixture.ts';
import { check } from './result.fixture.ts';
import { renderConclusion } from './terminal/conclusion.ts';

export const LOCK = 'python worker.py';

/** Two holders have overlapped in it, and it tests the situation of its built-in scenario. */
export const failed = (scenario: string, more: Partial<RunResult> = {}): RunResult => {
  const run = failedRun({ scenario, subject: 'lock', ...more });
  const builtIn = builtInQuestionsOn([run.topology]).find((row) => row.scenario === scenario);
  if (!builtIn) return run;
  const { question, mild } = builtIn;
  return { asked: { question, ...(mild && { mild }) }, ...run };
};

export const passed = (scenario: string, more: Partial<RunResult> = {}): RunResult =>
  failed(scenario, {
    ...{ verdict: 'holds', asExpected: true, exitCode: 0, checks: [], outcome: [] },
    ...more,
  });

export const unproved = (scenario: string, more: Partial<RunResult> = {}): RunResult =>
  passed(scenario, { verdict: 'inconclusive', asExpected: false, exitCode: 3, ...more });

export const SAFE = passed('kill-holder');
export const LIMIT = failed('pause-holder', { mistakes: [] });
export const PRECAUTION = failed('long-work', {
  mistakes: ['mutual-exclusion:overrun'],
  precaution: 'no-renewal',
});
export const BUG = failed('late-release', { mistakes: ['mutual-exclusion:split-brain'] });
export const UNEXPLAINED = failed('lost-connection', {
  mistakes: ['mutual-exclusion:split-brain'],
  causeUnknown: true,
});
export const STALL = failed('aftermath', {
  verdict: 'unavailable',
  exitCode: 2,
  mistakes: ['liveness'],
  checks: [],
});
export const SLOW = failed('latency', {
  verdict: 'unavailable',
  exitCode: 2,
  mistakes: ['thresholds'],
  outcome: ['wait.p99 < 9 s: it was 20 s.'],
  checks: [
    check('thresholds', 'fail', '', '', [
      {
        ...{ check: 'thresholds', text: 'wait.p99 < 9 s: it was 20 s.' },
        ...{ contenders: [], lines: [], counts: true },
      },
    ]),
  ],
});
export const UNPROVED = unproved('latency', {
  doubts: ['The lock was never wanted by two at once.'],
});

export const accepted = (run: RunResult, reason = 'jobs are idempotent'): RunResult => ({
  ...run,
  accepted: reason,
  asExpected: true,
  exitCode: 0,
});

export const SWEEP = { requests: 4, trials: 60, tried: 60 };

/** The results of the command `run`. */
export const runOf = (runs: readonly RunResult[], more: Partial<Reported> = {}): Reported =>
  reported({ runs, skipped: [], ...more });

/** The results of the command `test`, which has finished unless `facts` say otherwise. */
export const testOf = (
  runs: readonly RunResult[],
  facts: Partial<TestFacts> = {},
  more: Partial<Reported> = {},
): Reported =>
  runOf(runs, {
    test: { required: [], ignored: [], unfinished: [], isOutOfTime: false, sweep: SWEEP, ...facts },
    ...more,
  });

/** What the terminal shows at the end of the command. */
export const printed = (results: CommandRuns, { verbose = false, width = 100 } = {}): string =>
  renderConclusion(results, { verbose }, { width, color: false, unicode: true });

/** Lets no expectation depend on where a text wraps. */
export const inOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();
