import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { RECORDED } from '../../report/recorded.fixture.ts';
import { storedRun } from './stored-run.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const at = (name: string): string => join(folder, name);
const copyOf = (name: string): string => {
  cpSync(RECORDED, at(name), { recursive: true });
  return at(name);
};

describe('a run that is over', () => {
  it('is read whole, wherever its folder is now', async () => {
    const written = JSON.parse(readFileSync(join(RECORDED, 'result.json'), 'utf8')) as RunResult;
    const migrated = { subject: 'lock', asked: { question: 'clock-jump' } };
    expect(await storedRun(RECORDED)).toEqual({ ...written, ...migrated, folder: RECORDED });
  });

  it('is judged by its history where it was ended before it had a result', async () => {
    const cutOff = copyOf('cut-off');
    rmSync(join(cutOff, 'result.json'));
    const lines = readFileSync(join(cutOff, 'history.jsonl'), 'utf8').split('\n');
    writeFileSync(join(cutOff, 'history.jsonl'), lines.slice(0, 20).join('\n'));
    expect(await storedRun(cutOff)).toMatchObject({
      scenario: 'clock-jump',
      verdict: 'unknown',
      folder: cutOff,
    });
  });

  it.each([
    [
      '{"scenario":"x"}',
      /result\.json: lock: .* Judge its history again with `npx redlock-chaos check/,
    ],
    ['{"scenario":', /result\.json: it is cut off/],
  ])('is named where its result is %s', async (text, message) => {
    const damaged = copyOf('damaged');
    writeFileSync(join(damaged, 'result.json'), text);
    await expect(storedRun(damaged)).rejects.toMatchObject({
      exitCode: 64,
      sentence: expect.stringMatching(message),
    });
  });

  it('must be one', async () => {
    await expect(storedRun(folder)).rejects.toMatchObject({
      exitCode: 64,
      message: expect.stringContaining('not the folder of a run'),
    });
  });
});
