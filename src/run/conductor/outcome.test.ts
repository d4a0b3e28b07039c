/**
 * What an error during a run, or during the removal of its servers, does to a recorded run that was
 * known to be unsafe.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { checkHistory } from '../../judge/check-history.ts';
import { isUnfit } from '../../judge/verdict/exit-code.ts';
import { CrashError, InfrastructureError, UsageError, withoutBlame } from '../../model/errors.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { testWith } from '../../report/failover.fixture.ts';
import { asTrials } from '../../report/outcome/trials.ts';
import { verdictInWords } from '../../report/outcome/verdict-in-words.ts';
import { result } from '../../report/result.fixture.ts';
import { errorOfRun, outcomeOf } from './outcome.ts';

const logs = mkdtempSync(join(tmpdir(), 'outcome-'));
afterAll(() => rmSync(logs, { recursive: true }));

const knownUnsafe = await checkHistory(
  new URL('../../report/recorded/clock-jump/history.jsonl', import.meta.url).pathname,
);
const error = new InfrastructureError('the engine hangs');

describe('an error in the removal', () => {
  it('leaves the verdict KNOWN UNSAFE, with exit code 4', () => {
    const run = result(outcomeOf(knownUnsafe, [], [error], logs));
    expect(run).toMatchObject({ asExpected: true, exitCode: 4, failure: error.sentence });
    expect(verdictInWords(run)).toEqual({
      word: 'KNOWN UNSAFE',
      remark: expect.stringContaining('exit 4'),
    });
  });

  it('is no pass in a summary or an answer', () => {
    const run = result(outcomeOf(knownUnsafe, [], [error], logs));
    expect(asTrials([run])).toMatchObject([{ asExpected: 0 }]);
    const [problem] = answerOf({ runs: [run], skipped: [] }).problems;
    expect([problem?.exitCode, problem?.effects[0]]).toEqual([4, error.sentence]);
  });

  it('keeps an acceptance', () => {
    expect(outcomeOf({ ...knownUnsafe, accepted: 'rare' }, [], [error], logs)).toMatchObject({
      accepted: 'rare',
      exitCode: 4,
    });
  });

  it('does not hide the exit code of an unexpected violation', () => {
    expect(
      outcomeOf({ ...knownUnsafe, asExpected: false, exitCode: 1 }, [], [error], logs).exitCode,
    ).toBe(1);
  });
});

describe('an error in the run', () => {
  it('makes a pass inconclusive', () => {
    const outcome = outcomeOf({ ...knownUnsafe, verdict: 'holds' }, [error], [], logs);
    expect(outcome).toMatchObject({ verdict: 'inconclusive', asExpected: false, exitCode: 4 });
  });

  it('decides the exit code before an error in the removal, and voids an acceptance', () => {
    const outcome = outcomeOf(
      { ...knownUnsafe, accepted: 'rare' },
      [new UsageError('no target')],
      [error],
      logs,
    );
    expect(outcome).toMatchObject({
      exitCode: 64,
      failure: expect.stringMatching(/no target.*the engine hangs/),
    });
    expect(outcome).not.toHaveProperty('accepted');
  });
});

describe("a crash of the user's program", () => {
  const crash = new CrashError('c1 ended', ['at start', 'no such module']);
  const unjudged = { ...knownUnsafe, verdict: 'unknown' } as const;

  it('exits with 64, and does not let the run be skipped', () => {
    const run = result(outcomeOf(unjudged, [crash], [], logs));
    expect(run.exitCode).toBe(64);
    expect(isUnfit(run)).toBe(false);
    expect(errorOfRun(run)).toMatchObject({ exitCode: 64, choices: crash.choices });
    expect(answerOf(testWith([run])).exitCode).toBe(64);
  });

  it('exits with 4 and keeps its output if a fault may have caused it', () => {
    const run = result(outcomeOf(unjudged, [withoutBlame(crash)], [], logs));
    expect(run).toMatchObject({ exitCode: 4, failure: 'c1 ended', lastLines: crash.choices });
    expect(errorOfRun(run).exitCode).toBe(4);
  });

  it('exits with 4 at a limit of the machine', () => {
    const log = join(logs, 'c1.log');
    writeFileSync(log, 'write: no space left on device');
    onTestFinished(() => rmSync(log));
    expect(outcomeOf(unjudged, [crash], [], logs).exitCode).toBe(4);
  });
});
