// @module-tag long
// @module-tag nightly
// @sample finds the race with a Playwright suite
/** A real Chromium is the recorded client of vouchers.mjs, which has a login and a CSRF token. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { chromium } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { launchOptions } from '../../../src/cli/browser.fixture.ts';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { RunResult } from '../../../src/model/verdict.ts';
import { pathOf } from '../service.fixture.ts';
import { PASSWORD, redeemVoucher } from './journey.fixture.ts';

const SERVICE = ['node', pathOf('browser/vouchers.mjs')];
const REDEEM = 'POST /vouchers/{id}/redeem';
const RUNNER = [resolve('node_modules/.bin/playwright'), 'test', '--config', pathOf('browser')];
/** Playwright would leave its cache in the system's temporary folder. */
const CLIENT = ['--client', `PWTEST_CACHE_DIR="$PWD/cache" ${shellWords(RUNNER)}`];

const startTest = (options: readonly string[], ...serviceArguments: string[]) =>
  new RunningCommand([
    ...['test', '--json', '--infra', 'local', '--races-only', '--settle', '100ms', ...options],
    ...['--on', 'postgresql-single', '--setup', shellWords([...SERVICE, 'migrate'])],
    ...['--', ...SERVICE, ...serviceArguments],
  ]);

/** Checks how the command ends, and that it has neither printed nor stored the password. */
const expectReport = async (command: RunningCommand, exitCode: number) => {
  const { code, stdout, stderr } = await command.finished;
  expect(code, stderr).toBe(exitCode);
  expect(stderr).not.toContain('Your client failed');
  expect(stdout + stderr).not.toContain(PASSWORD);
  const folder = join(command.folder, '.redlock-chaos');
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  expect(files).toContainEqual(expect.stringMatching(/history\.jsonl$/));
  expect(files.filter((file) => readFileSync(file).includes(PASSWORD))).toEqual([]);
  return JSON.parse(stdout);
};

const expectDoubleCredit = (results: readonly RunResult[]): void => {
  const [violation] = results
    .flatMap(({ checks }) => checks)
    .flatMap(({ findings }) => findings.flatMap(({ breach }) => breach ?? []));
  expect(violation?.title).toBe(`${REDEEM} races with itself`);
  expect(violation?.difference?.rows).toEqual([
    { what: 'replies', inTurn: '303, 303 (refused)', atOnce: '303, 303' },
    { what: 'credits', inTurn: '1 new row', atOnce: '2 new rows' },
  ]);
  expect(violation?.proof.filter(({ decides }) => decides).map(({ text }) => text)).toEqual([
    'SELECT is_redeemed FROM vouchers WHERE id = ?',
    'UPDATE vouchers SET is_redeemed = true WHERE id = ?',
  ]);
};

afterAll(async () => expect(await leftBehind()).toEqual([]));

it.concurrent('finds the race with a Playwright suite, and replays it', async () => {
  // The login is raced too, since its body has the password.
  using test = startTest([...CLIENT, '--skip-route', 'GET *']);
  const report = await expectReport(test, 1);
  expect(report.test.data.recording.routes).toEqual(['POST /login', REDEEM]);
  expect(report.findings).toHaveLength(1);
  expectDoubleCredit(test.results);

  const proof = join(test.folder, '.redlock-chaos', report.findings[0].folder);
  using replay = new RunningCommand(['run', '--replay', proof, '--retries', '0', '--json']);
  await expectReport(replay, 1);
  expectDoubleCredit(replay.results);
});

it.concurrent('passes the mended service with the same suite', async () => {
  using test = startTest([...CLIENT, '--route', REDEEM], 'mended');
  const report = await expectReport(test, 0);
  expect(report.findings ?? []).toEqual([]);
  expect(report.test.data.recording.routes).toEqual([REDEEM]);
  expect(report.test.data.faults.race.held).toBeGreaterThan(0);
});

it.concurrent('finds the race in what a person has clicked during --record', async () => {
  await using browser = await chromium.launch(launchOptions());
  using test = startTest(['--record', '--route', REDEEM]);
  try {
    await test.says('press Enter');
    const [baseURL = ''] = /http:\/\/localhost:\d+/.exec(test.stderr) ?? [];
    await redeemVoucher(await browser.newPage({ baseURL }));
  } finally {
    // The browser stays open, as a person's would. The command must end even if a click has failed.
    test.child.stdin?.write('\n');
    await test.finished;
  }
  await expectReport(test, 1);
  expectDoubleCredit(test.results);
});
