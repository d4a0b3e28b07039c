/**
 * `npm run pictures`: makes the pictures in docs/pictures from runs of its own. `failover` gives
 * the terminal's report and the page of one run. The starter `checkout` gives the page of a test
 * and the answer of a failover, and the guide for a web service gives the finding of a race. Needs
 * `script`, chromium, curl, PostgreSQL, and a `python` with the packages redis, psycopg and flask.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { findProgram } from '../../src/servers/runtime/programs.ts';
import { COMMAND, PICTURES, printed, terminal } from './terminal-picture.ts';
import { stepsOf, WALKTHROUGHS } from './walkthrough.fixture.ts';

const pageOf = async (
  browser: Browser,
  file: string,
  name: string,
  height: number,
): Promise<void> => {
  for (const colorScheme of ['dark', 'light'] as const) {
    const tab = await browser.newPage({ viewport: { width: 1_100, height }, colorScheme });
    await tab.goto(pathToFileURL(file).href);
    await tab.screenshot({ path: join(PICTURES, `${name}-${colorScheme}.png`) });
  }
};

const writeScorecard = (cwd: string, file: string): void => {
  execFileSync(process.execPath, [COMMAND, 'init', 'checkout'], { cwd });
  const words = ['test', '--infra', 'local', '--report', `html=${file}`];
  spawnSync(process.execPath, [COMMAND, ...words], { cwd, stdio: 'inherit' });
  if (!existsSync(file)) throw new Error('the starter `checkout` did not run');
};

/** Fails over the starter that `writeScorecard` has written, and returns its answer. */
const answerOfFailover = (cwd: string): string => {
  const words = ['run', '--scenario', 'failover', '--on', 'managed', '--infra', 'local'];
  spawnSync(process.execPath, [COMMAND, ...words], { cwd, stdio: 'inherit' });
  return printed('', 80, cwd);
};

/** Tests the guide's service as it is before its fix, and returns the report of its race. */
const reportOfRace = (cwd: string): string => {
  mkdirSync(cwd);
  for (const { command } of stepsOf(WALKTHROUGHS.webService)) {
    if (command.startsWith('npx redlock-chaos test')) break;
    if (command.startsWith('cat >')) execFileSync('sh', ['-c', command], { cwd });
  }
  const words = ['test', '--infra', 'local', '--races-only'];
  const { stdout } = spawnSync(process.execPath, [COMMAND, ...words], {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const id = /\brace-[\da-f]{4,}/.exec(stdout)?.[0];
  if (id === undefined) throw new Error(`the guide's service showed no race:\n${stdout}`);
  return printed(id, 110, cwd);
};

const folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-pictures-'));
const page = join(folder, 'page.html');
const scorecard = join(folder, 'scorecard.html');
let run = '';
try {
  mkdirSync(PICTURES, { recursive: true });
  const race = reportOfRace(join(folder, 'web-guide'));
  // Made here, so that the pictures name docs/ and the run by relative paths.
  const words = [
    'run',
    'failover',
    '--lock',
    'sentinel',
    '--infra',
    'local',
    '--report',
    `html=${page}`,
    '--json',
  ];
  const document = execFileSync(process.execPath, [COMMAND, ...words], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  run = relative('.', (JSON.parse(document) as { runs: [{ folder: string }] }).runs[0].folder);
  writeScorecard(folder, scorecard);
  const answer = answerOfFailover(folder);
  const browser = await chromium.launch({
    executablePath: findProgram('chromium'),
    args: ['--disable-background-networking'],
  });
  await terminal(browser, printed(run, 110), 'dark', 'terminal-dark');
  await terminal(browser, printed(run, 110), 'light', 'terminal-light');
  await terminal(browser, printed(run, 80), 'dark', 'terminal-80-columns');
  await terminal(browser, race, 'dark', 'finding-dark');
  await terminal(browser, race, 'light', 'finding-light');
  await terminal(browser, answer, 'dark', 'failover-dark');
  await terminal(browser, answer, 'light', 'failover-light');
  await pageOf(browser, page, 'page', 1_100);
  await pageOf(browser, scorecard, 'scorecard', 1_760);
  await browser.close();
} finally {
  rmSync(folder, { recursive: true });
  if (run !== '') rmSync(run, { recursive: true });
}
