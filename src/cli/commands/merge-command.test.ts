/** Parts as `run --shard` writes them, made of stored results. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Shard } from '../../model/shard.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { JsonDocument } from '../../report/formats/json.ts';
import { renderJson } from '../../report/formats/json.ts';
import { RECORDED } from '../../report/recorded.fixture.ts';
import { check, result } from '../../report/result.fixture.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { readBaseline } from '../baseline/baseline-file.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { merge } from './merge-command.ts';

useWorkingFolder();

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
const parts = join(folder, 'parts');
const said: string[] = [];

beforeEach(() => {
  vi.stubEnv('GITHUB_STEP_SUMMARY', '');
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => said.push(String(text)) > 0);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  said.length = 0;
  rmSync(parts, { recursive: true, force: true });
});
afterAll(() => rmSync(folder, { recursive: true }));

const LOCKS = ['single', 'redlock', 'sentinel'];
const RUNS: Shard['runs'] = LOCKS.map((lock, at) => ({
  scenario: 'failover',
  lock,
  shard: at + 1,
}));

/** As an upload leaves them: each in a folder of its own. */
const write = (
  index: number,
  more: Partial<RunResult> = {},
  options: Shard['options'] = {},
): string => {
  const place = join(parts, `${index}`);
  mkdirSync(place, { recursive: true });
  const runs = [result({ lock: LOCKS[index - 1] ?? '', ...more })];
  const text = renderJson({
    version: packageVersion(),
    runs,
    skipped: [],
    shard: { index, total: 3, options, runs: RUNS },
  });
  writeFileSync(join(place, 'runs.json'), text);
  return join(place, 'runs.json');
};

const merged = async (...paths: string[]): Promise<{ code: number; document: JsonDocument }> => {
  const file = join(folder, 'all.json');
  const code = await merge(paths, { report: [`json=${file}`] });
  return { code, document: JSON.parse(readFileSync(file, 'utf8')) };
};

it('all parts are one report, which has the runs’ folders where they are now', async () => {
  for (const index of [1, 2]) write(index);
  write(3, { folder: '/elsewhere/.redlock-chaos/clock-jump' });
  cpSync(RECORDED, join(parts, '3', '.redlock-chaos', 'clock-jump'), { recursive: true });
  writeFileSync(join(parts, 'package.json'), '{}');
  const { code, document } = await merged(parts);
  expect(document).toMatchObject({
    totals: { runs: 3, asExpected: 3 },
    runs: LOCKS.map((lock) => ({ lock })),
  });
  expect(document).not.toHaveProperty('failure');
  expect(document).not.toHaveProperty('shard');
  expect(document.runs[2]?.folder).toBe(join(parts, '3', '.redlock-chaos', 'clock-jump'));
  expect([code, ...said]).toEqual([0]);
});

it('a violation in any part decides, and is still listed if a missing part gives 4', async () => {
  write(1, { asExpected: false, exitCode: 3 });
  write(2, { asExpected: false, exitCode: 1 });
  write(3);
  expect((await merged(parts)).code).toBe(1);
  rmSync(join(parts, '1'), { recursive: true });
  const { code, document } = await merged(parts);
  expect([code, document.answer.problems[0]?.state]).toEqual([4, 'fails']);
});

it('a part that is cut off, wherever, is named, and so is what it had', async () => {
  const file = write(2);
  for (const index of [1, 3]) write(index);
  const text = readFileSync(file, 'utf8');
  for (const end of [0.1, 0.5, 0.9]) {
    writeFileSync(file, text.slice(0, text.length * end));
    const { code, document } = await merged(parts);
    expect(code).toBe(4);
    expect(document.failure).toMatch(
      /2\/runs\.json: it is cut off in the middle\. Part 2 of 3 is missing, and with it failover on redlock\./,
    );
  }
  writeFileSync(file, '');
  expect((await merged(parts)).document.failure).toMatch(/it is empty/);
});

it('a file that is not there, or no part, is named', async () => {
  const files = [1, 2, 3].map((index) => write(index));
  const plain = join(folder, 'plain.json');
  writeFileSync(plain, renderJson({ version: packageVersion(), runs: [result()], skipped: [] }));
  const { code, document } = await merged(...files, plain, join(folder, 'no.json'));
  expect(code).toBe(4);
  expect(document.failure).toMatch(
    /plain\.json: no part of a command: it was made without --shard\. .*no\.json: there is no such file/,
  );
  await expect(merged(plain)).rejects.toMatchObject({ exitCode: 64 });
});

it('what came out is accepted from then on', async () => {
  const options = { baseline: 'known.yaml' };
  const file = join(folder, 'known.yaml');
  for (const index of [1, 2]) write(index, {}, options);
  write(3, { asExpected: false, exitCode: 1 }, options);
  expect(
    await merge([parts], { report: [], baseline: file, updateBaseline: true, reason: 'we know' }),
  ).toBe(0);
  expect(readFileSync(file, 'utf8')).toMatch(
    /problem: unexpected:failover[\s\S]*lock: sentinel[\s\S]*reason: we know/,
  );
  expect(await merge([parts], { report: [], baseline: file })).toBe(0);
  write(3, { verdict: 'holds', checks: [] }, options);
  await merge([parts], { report: [], baseline: file, updateBaseline: true });
  expect(said.at(-1)).toMatch(/known\.yaml: 0 new, 1 not needed any more/);
});

it('the baseline of the working folder needs no option, although the parts lacked it', async () => {
  for (const index of [1, 2]) write(index);
  write(3, { asExpected: false, exitCode: 1 });
  expect((await merged(parts)).code).toBe(1);
  await merge([parts], { report: [], updateBaseline: true, reason: 'we know' });
  expect((await merged(parts)).code).toBe(0);
});

it('an entry of the baseline about another lock is left to its user', async () => {
  const file = join(folder, 'old.yaml');
  writeFileSync(file, '- { scenario: failover, lock: sentinel-2, accepts: any, reason: harmless }');
  for (const index of [1, 2, 3]) write(index, {}, { baseline: 'old.yaml' });
  const before = readBaseline(file);
  await merge([parts], { report: [], baseline: file, updateBaseline: true });
  expect(readBaseline(file)).toEqual(before);
});

it('a limit that no part could measure was not kept', async () => {
  const options = { threshold: '["recovery.max < 1 s"]' };
  for (const index of [1, 2, 3]) write(index, {}, options);
  const { code, document } = await merged(parts);
  expect([code, document.answer.problems[0]?.title]).toEqual([
    3,
    'No run could measure "recovery.max < 1 s"',
  ]);
  expect(document.answer.headline).toMatch(/as expected.*\. No run could measure/);
  write(
    2,
    { checks: [{ ...check('liveness', 'pass', '', ''), values: { longestRecoveryMillis: 90 } }] },
    options,
  );
  expect((await merged(parts)).code).toBe(0);
});
