import { expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { BUG, failed, inOneLine, PRECAUTION, printed, testOf } from '../custom-lock.fixture.ts';

const REDLOCK = ['aed6f3'];
const CUT_OFF = {
  ...PRECAUTION,
  scenario: 'cut-off-holder',
  precaution: 'no-lost-signal',
} as const;

const adviceOn = (runs: readonly RunResult[], scripts: readonly string[]): string => {
  const answer = printed(testOf(runs.map((run) => ({ ...run, scripts }))));
  return inOneLine(answer.split('What to change')[1] ?? '');
};

it("prints a library's settings with their cost, and names the bugs that nothing mends", () => {
  const advice = adviceOn([CUT_OFF, BUG, PRECAUTION], REDLOCK);
  expect(advice).toMatch(/no longer has problem \d: new Redis\(url, \{ commandTimeout: 200 \}\)/);
  expect(advice).toContain('then counts as down');
  expect(advice).toMatch(/no setting, version or fork of redlock 5\S+ that mends problem \d\./);
});

it('names no library whose scripts the lock has not sent', () => {
  expect(adviceOn([CUT_OFF, BUG], ['000000'])).toBe('');
});

it('offers a remedy against a limit only for the scenario in which it helps', () => {
  const redsync = ['e95083'];
  const restart = (scenario: string) =>
    failed(scenario, { mistakes: [], asked: { question: 'server-restart' } });
  expect(adviceOn([restart('rolling-restart')], redsync)).toContain('WithSetNXOnExtend');
  expect(adviceOn([restart('crash-restart')], redsync)).toBe('');
});
