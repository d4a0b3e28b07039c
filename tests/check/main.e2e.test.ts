/** How the check treats each kind of failure. */
// @module-tag nightly
// @sample fails for a test that fails its rerun
// @sample starts no end-to-end file
// @sample runs only the samples
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../../src/model/deadline.ts';
import { runCommand } from './run-command.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const sample = (name: string): string => `tests/check/samples/${name}.sample.ts`;

const wordsFor = (...words: readonly string[]): readonly string[] => {
  const config = [
    '--project',
    'samples',
    '--config',
    'tests/check/samples/vitest.config.ts',
    '--folder',
    join(folder, 'check'),
  ];
  return ['tests/check/main.ts', ...config, ...words];
};

/** `lines`: the summary, which follows the last empty line. */
const check = async (
  ...words: readonly string[]
): Promise<{ ok: boolean; lines: string[]; output: string }> => {
  const { ok, output } = await runCommand([process.execPath, ...wordsFor(...words)], {
    REDLOCK_CHAOS_SAMPLES: folder,
  });
  return { ok, output, lines: output.trimEnd().split('\n\n').at(-1)?.split('\n') ?? [] };
};

const stored = (name: string): string => readFileSync(join(folder, 'check', name), 'utf8');

it('names and counts flaky tests and repeated runs, and stores output and durations', async () => {
  const { ok, output, lines } = await check(
    ...['fails-beside-others', 'other', 'product-retries'].map(sample),
  );
  expect(lines, output).toEqual([
    `SKIPPED: ${sample('other')}  is skipped`,
    `REPEATED: ${sample('product-retries')}  baseline on single: inconclusive, holds`,
    `FLAKY: ${sample('fails-beside-others')}  beside others > fails: failed, and passed 2 reruns`,
    '1 repeated, 1 flaky',
    '3 passed, 0 failed, 1 skipped',
  ]);
  expect(stored('failures/output.txt')).toContain('expected false to be true');
  const { wall, cpu } = JSON.parse(stored('durations.json'))[sample('other')];
  expect(Math.min(wall, cpu)).toBeGreaterThan(0);
  expect(ok).toBe(true);
});

it('fails for a flaky test with --strict', async () => {
  const { ok, lines } = await check('--strict', sample('fails-beside-others'), sample('other'));
  expect([ok, lines.at(-1)]).toEqual([false, '1 passed, 1 failed, 1 skipped']);
});

it('fails for a test that fails its rerun, and at once for a wrong verdict or a failed hook', async () => {
  const { ok, output, lines } = await check(
    ...['always-fails', 'wrong-verdict', 'hook-fails-once'].map(sample),
  );
  expect(lines, output).toEqual([
    `FAILED: ${sample('always-fails')}  fails (always), in a title with [brackets]: failed rerun 1 too`,
    `FAILED: ${sample('hook-fails-once')}: failed outside its tests`,
    `FAILED: ${sample('wrong-verdict')}  would pass the next time: a wrong verdict is never a flake`,
    '0 repeated, 0 flaky',
    '1 passed, 3 failed, 0 skipped',
  ]);
  expect(ok).toBe(false);
});

it('repeats an inconclusive test twice at most, and not after a wrong verdict', async () => {
  const { output, lines } = await check(sample('inconclusive'));
  expect(lines, output).toEqual([
    `REPEATED: ${sample('inconclusive')}  passes its second rerun: inconclusive, and passed rerun 2`,
    `FAILED: ${sample('inconclusive')}  has a wrong verdict in its first rerun: failed rerun 1 too`,
    `FAILED: ${sample('inconclusive')}  never proves anything: failed rerun 2 too`,
    '1 repeated, 0 flaky',
    '1 passed, 2 failed, 0 skipped',
  ]);
});

it('runs only what has not passed with --failed', async () => {
  const job = { project: 'samples', file: sample('wrong-verdict') };
  mkdirSync(join(folder, 'check'));
  writeFileSync(
    join(folder, 'check/unfinished.json'),
    JSON.stringify([job, { ...job, file: sample('product-retries') }]),
  );
  expect((await check('--failed')).lines.at(-1)).toBe('1 passed, 1 failed, 0 skipped');
  expect(JSON.parse(stored('unfinished.json'))).toEqual([
    { ...job, tests: ['would pass the next time'] },
  ]);
  expect((await check('--failed')).lines.at(-1)).toBe('1 passed, 0 failed, 0 skipped');
  expect(JSON.parse(stored('unfinished.json'))).toEqual([]);
});

it('starts no end-to-end file after a failed lint, and keeps them for --failed', async () => {
  const jobs = [{ script: 'lint:missing' }, { project: 'samples', file: sample('other') }];
  mkdirSync(join(folder, 'check'));
  writeFileSync(join(folder, 'check/unfinished.json'), JSON.stringify(jobs));
  expect((await check('--failed')).lines.at(-1)).toBe('0 passed, 1 failed, 1 skipped');
  expect(JSON.parse(stored('unfinished.json'))).toEqual(jobs);
});

it('runs only the samples of a file, and fails for a sample that names no test', async () => {
  const job = { project: 'samples', file: sample('inconclusive') };
  const samples = ['its second rerun', 'a renamed test'];
  // With these files, the first sample passes at once.
  for (const name of ['first', 'second']) writeFileSync(join(folder, name), '');
  mkdirSync(join(folder, 'check'));
  writeFileSync(join(folder, 'check/unfinished.json'), JSON.stringify([{ ...job, samples }]));
  const { lines, output } = await check('--failed');
  expect(lines.at(-1), output).toBe('1 passed, 1 failed, 0 skipped');
  expect(output).toContain('No test has run whose name matches /a renamed test/.');
});

it('fails for a file that does not exist', async () => {
  const { ok, lines } = await check(sample('nothing'));
  expect(lines.at(-1)).toBe('0 passed, 1 failed, 0 skipped');
  expect(ok).toBe(false);
});

it('leaves nothing in the temporary folder after a signal', async () => {
  const temporary = join(folder, 'temporary');
  mkdirSync(temporary);
  const env = { ...process.env, REDLOCK_CHAOS_SAMPLES: folder, TMPDIR: temporary };
  const child = spawn(process.execPath, wordsFor(sample('other')), { env, stdio: 'ignore' });
  await until(
    50_000,
    'its test',
    async () => existsSync(join(folder, 'other began')) || undefined,
    undefined,
    20,
  );
  const link = readFileSync(join(folder, 'other linked'), 'utf8');
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  const ended = once(child, 'exit');
  child.kill('SIGTERM');
  expect(await ended).toEqual([143, null]);
  expect(readdirSync(temporary).filter((name) => name.startsWith('rlc-check-'))).toEqual([]);
  expect(lstatSync(link, { throwIfNoEntry: false })).toBeUndefined();
});
