/** The timeline of one run in a browser: zoomed and filtered, by mouse and keys. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RECORDED } from '../../report/recorded.fixture.ts';
import { startBrowser, type TestBrowser } from '../browser.fixture.ts';
import { redlockChaos } from '../command.fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
const file = join(folder, 'report.html');

let browser: TestBrowser;
let page: Page;

beforeAll(async () => {
  expect(await redlockChaos('report', RECORDED, '--report', `html=${file}`)).toMatchObject({
    code: 0,
    stderr: '',
  });
  browser = await startBrowser();
  page = await browser.open(file);
});

afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});

const shown = async (): Promise<readonly [from: number, to: number]> => {
  const words = (await page.locator('.caption').textContent()) ?? '';
  const [, from, to] = /^([\d.]+) s to ([\d.]+) s$/.exec(words) ?? [];
  return [Number(from), Number(to)];
};

it('zooms in on a finding, and moves by keys', async () => {
  await page.getByRole('button', { name: 'show' }).first().click();
  const [from, to] = await shown();
  expect(to - from).toBeGreaterThan(0.09);
  expect(to - from).toBeLessThan(0.5);
  await page.keyboard.press('+');
  const closer = await shown();
  expect(closer[1] - closer[0]).toBeCloseTo((to - from) * 0.6, 2);
  await page.keyboard.press('ArrowLeft');
  expect((await shown())[0]).toBeLessThan(closer[0]);
  await page.keyboard.press('0');
  const all = await shown();
  expect(all[0]).toBeLessThanOrEqual(from);
  expect(all[1]).toBeGreaterThanOrEqual(to);
});

it('describes the bar under the pointer', async () => {
  const lanes = page.locator('.u-over').first();
  const { width = 0 } = (await lanes.boundingBox()) ?? {};
  await lanes.hover({ position: { x: width / 2, y: 10 } });
  expect(await page.locator('.caption').textContent()).toMatch(
    /^refuse c1 > redis-4 and redis-5, from .* s, for [\d.]+ ms$/,
  );
});

it('shows only the lanes that are asked for', async () => {
  const lanes = page.locator('.uplot').first();
  const { height = 0 } = (await lanes.boundingBox()) ?? {};
  await page.getByPlaceholder('Filter lanes').fill('c1');
  expect((await lanes.boundingBox())?.height).toBeLessThan(height);
});

it('logs no error, and loads nothing from the network', () => {
  expect(browser.complaints).toEqual([]);
});
