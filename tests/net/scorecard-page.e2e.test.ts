/**
 * The page of several runs in a browser. The runs are stored ones of a released version, so no
 * server starts.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startBrowser, type TestBrowser } from '../../src/cli/browser.fixture.ts';
import { BIN } from '../../src/cli/command.fixture.ts';

const ARCHIVE = fileURLToPath(new URL('released/55a24dc5.tar.gz', import.meta.url));
const SKIPPED = Array.from({ length: 18 }, (_, index) => ({
  scenario: `other-${index}`,
  lock: 'python3 worker.py',
  reason: 'it needs etcd',
}));

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
const scorecard = join(folder, 'scorecard.html');
const logPage = join(folder, 'log.html');
const redlockChaos = (...words: readonly string[]): void =>
  void execFileSync(process.execPath, [BIN, ...words], { cwd: folder });

let browser: TestBrowser;

beforeAll(async () => {
  const stored = join(folder, '.redlock-chaos');
  mkdirSync(stored);
  execFileSync('tar', ['-xzf', ARCHIVE, '-C', stored]);
  const runs = readdirSync(stored).flatMap((name) =>
    name.includes('worker.py') ? [{ folder: name }] : [],
  );
  writeFileSync(join(stored, 'last.json'), JSON.stringify({ runs, skipped: SKIPPED }));
  redlockChaos('report', '--report', `html=${scorecard}`);
  browser = await startBrowser();
});

afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});

const overflowOf = (page: Page): Promise<number> =>
  page.evaluate('document.documentElement.scrollWidth - innerWidth');

it.each([400, 1_280])(
  'has the answer and the bug on the first screen, at %i pixels and without scripts',
  async (width) => {
    const page = await browser.open(scorecard, {
      viewport: { width, height: 700 },
      javaScriptEnabled: false,
    });
    expect(await page.getByRole('heading', { level: 1 }).textContent()).toBe(
      'Your lock is not safe: a holder keeps working after its lock has ended. 1 bug fails the test',
    );
    expect(await page.locator('.problem-title b').allTextContents()).toEqual([
      '1. A holder keeps working after its lock has ended',
      '2. Work can run twice at once if the holder is paused',
    ]);
    expect(await page.locator('#problem-2').getAttribute('data-state')).toBe('accepted');
    const bug = await page.locator('#problem-1 .problem-title b').boundingBox();
    expect((bug?.y ?? Number.NaN) + (bug?.height ?? 0)).toBeLessThan(700);
    expect(await page.locator('#runs .row').first().textContent()).toContain('long-work overlap');
  },
);

it('folds the skipped scenarios into one line, which opens to their reasons', async () => {
  const page = await browser.open(scorecard, { viewport: { width: 400, height: 700 } });
  expect((await page.locator('#skipped').boundingBox())?.height).toBeLessThan(50);
  await page.locator('#skipped summary').click();
  await page.getByText('it needs etcd').last().waitFor();
});

it('draws the timeline of a run when its row is opened, within the width of a phone', async () => {
  const page = await browser.open(scorecard, {
    viewport: { width: 400, height: 700 },
    colorScheme: 'dark',
  });
  expect(await page.locator('canvas').count()).toBe(0);
  await page.locator('#runs .row').first().press('Enter');
  await page.locator('#runs canvas').first().waitFor();
  expect(await overflowOf(page)).toBe(0);
});

it('finds runs by name or word, and hides the answer meanwhile', async () => {
  const page = await browser.open(scorecard);
  await page.getByRole('searchbox', { name: 'Find a run' }).fill('overlap pause');
  expect(await page.locator('.name:visible').allTextContents()).toEqual(['pause-holder']);
  expect(await page.locator('#answer').isHidden()).toBe(true);
});

it('wraps long lines of a log, and leaves the other columns their width', async () => {
  const line = (second: number, worker: string, event: string): string =>
    `2026-05-12T09:14:0${second}.000Z worker=${worker} lock ${event} key=orders trace=${'f'.repeat(150)}\n`;
  const lines = [
    line(1, 'a', 'acquired'),
    line(2, 'b', 'acquired'),
    line(3, 'a', 'released'),
    line(4, 'b', 'released'),
  ];
  writeFileSync(join(folder, 'app.log'), lines.join(''));
  redlockChaos('check', 'app.log', '--expect', 'violated', '--report', `html=${logPage}`);
  const page = await browser.open(logPage, { viewport: { width: 800, height: 700 } });
  expect(
    (await page.getByText('mutual-exclusion', { exact: true }).boundingBox())?.height,
  ).toBeLessThan(25);
  const quote = await page.locator('.quotes code').first().boundingBox();
  expect((quote?.x ?? Number.NaN) + (quote?.width ?? 0)).toBeLessThan(800);
});

it('logs no error, and loads nothing from the network', () => {
  expect(browser.complaints).toEqual([]);
});
