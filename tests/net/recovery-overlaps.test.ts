/** What the answer of `recovery` makes of recorded runs in which two holders have met. */
import { expect, it } from 'vitest';
import { failoverNameOf } from '../../src/model/failovers.ts';
import { result } from '../../src/report/result.fixture.ts';
import { recoveryAnswerOf } from '../../src/report/scorecard/recovery-answer.ts';
import { scoredRun } from '../../src/report/scorecard/scored-run.ts';
import { judgedOutcome } from '../../src/run/conductor/outcome.ts';
import { judgeHistory } from './histories.ts';

it.each([
  ['mended/recovery-two-loops', 'cause unknown'],
  ['mended/recovery-enters-on-error', 'cause unknown'],
  ['mended/recovery-standby', 'survives'],
])('labels the row of %s "%s", and still meets --require recovery', async (history, label) => {
  const run = scoredRun(result(judgedOutcome(await judgeHistory(history))), 0);
  const planned = run.result.recovery ? [failoverNameOf(run.result.recovery)] : [];
  const answer = recoveryAnswerOf([run], { planned, untried: [] });
  expect(answer?.rows.map((row) => row.label)).toEqual([label]);
  expect([answer?.outcome, run.status]).toEqual(['survives', 'passed']);
});
