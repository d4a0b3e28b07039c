import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { failureOf, InterruptedError, ProgramError } from '../../model/errors.ts';
import { RUNS } from '../../model/runs-folder.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { breachedRun, FOREIGN_DELETE } from '../../report/breach.fixture.ts';
import { runWith, testWith } from '../../report/failover.fixture.ts';
import type { Runs } from '../../report/report.ts';
import { writeResult } from '../../run/conductor/execute.ts';
import { DEFAULTS } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { forgetLastAnswer, writeLastAnswer } from './last-answer.ts';
import { checkLastIsFinished, readLastCommand, writeLastCommand } from './last-command.ts';
import { lastResults } from './last-results.ts';
import { explainUnfinished, markUnfinished } from './unfinished-command.ts';

useWorkingFolder();

const say = (): void => {};
const passed = { ...(await runWith('new', 'OK')), folder: join(RUNS, 'passed') };
const failed = { ...breachedRun('baseline', FOREIGN_DELETE), folder: join(RUNS, 'failed') };

const finish = (results: Omit<Runs, 'version'>): void => {
  for (const run of results.runs) {
    mkdirSync(run.folder, { recursive: true });
    writeResult(run);
  }
  writeLastCommand([], DEFAULTS, { seed: 'x', ...results, say });
  writeLastAnswer(results, say);
};

beforeEach(() => {
  markUnfinished();
  finish(testWith([passed]));
});

it('has no result after a command that was killed, but the one before can be repeated', async () => {
  expect(await lastResults(say)).toMatchObject({ runs: [{ folder: resolve(passed.folder) }] });
  markUnfinished();
  expect(await lastResults(say)).toEqual({
    runs: [],
    skipped: [],
    failure: expect.stringContaining('was killed'),
  });
  expect(checkLastIsFinished).toThrow('there is no last result');
  expect(readLastCommand().runs).toHaveLength(1);
});

it('says so also without an earlier command', async () => {
  rmSync(RUNS, { recursive: true });
  markUnfinished();
  expect((await lastResults(say)).failure).toContain('was killed');
});

it('has the error of a command that ended before its first run', async () => {
  markUnfinished();
  explainUnfinished(failureOf(new ProgramError('--setup failed')));
  expect(await lastResults(say)).toEqual({
    runs: [],
    skipped: [],
    failure: '--setup failed',
    failureCode: 64,
  });
});

it('keeps the exit code of an interrupted test', async () => {
  finish({ ...testWith([passed]), ...failureOf(new InterruptedError('SIGINT')) });
  const { exitCode, headline } = answerOf(await lastResults(say));
  expect(exitCode).toBe(130);
  expect(headline).toContain('the test was interrupted');
});

it('stays unfinished if a full disk has left the mark empty', async () => {
  writeFileSync(join(RUNS, 'unfinished.json'), '');
  expect((await lastResults(say)).runs).toEqual([]);
  finish(testWith([passed]));
  expect((await lastResults(say)).runs).toHaveLength(1);
});

it('does not take the result of an earlier command for that of a later one beside it', async () => {
  markUnfinished();
  vi.resetModules();
  (await import('./unfinished-command.ts')).markUnfinished();
  finish(testWith([passed]));
  expect((await lastResults(say)).runs).toEqual([]);
});

it('gives a test the same answer after its folders are removed', async () => {
  finish(testWith([passed, failed]));
  const { exitCode } = answerOf(await lastResults(say));
  expect(exitCode).toBe(1);
  rmSync(failed.folder, { recursive: true });
  expect(answerOf(await lastResults(say)).exitCode).toBe(exitCode);
});

it('lets no other command pass after the folder of its failure is removed', async () => {
  finish({ runs: [passed, failed], skipped: [] });
  rmSync(failed.folder, { recursive: true });
  expect(answerOf(await lastResults(say)).exitCode).toBe(1);
  forgetLastAnswer();
  expect((await lastResults(say)).failure).toContain('1 run did not pass');
});
