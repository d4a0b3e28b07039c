/** What the answer of `recovery` makes of recorded runs in which two holders have met. */
import { expect, it } from 'vitest';
import { answerOf } from '../../src/report/answer/answer.ts';
import { testWith } from '../../src/report/failover.fixture.ts';
import { result } from '../../src/report/result.fixture.ts';
import { judgedOutcome } from '../../src/run/conductor/outcome.ts';
import { judgeHistory } from './histories.ts';

it.each([
  ['mended/recovery-two-loops', 1, ['cause-unknown']],
  ['mended/recovery-enters-on-error', 1, ['cause-unknown']],
  ['mended/recovery-standby', 0, []],
])('%s exits with %i, and has overlaps of the causes %j', async (history, exitCode, causes) => {
  const answer = answerOf(testWith([result(judgedOutcome(await judgeHistory(history)))]));
  const overlaps = answer.problems.filter(({ harm }) => harm === 'overlap');
  expect([answer.exitCode, overlaps.map(({ cause }) => cause)]).toEqual([exitCode, causes]);
});
