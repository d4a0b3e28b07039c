/**
 * `npm run pictures`: makes the pictures in docs/pictures from runs of its own. `failover` gives
 * the terminal's report and the page of one run, the starter `checkout` gives the page of a test,
 * and the guide for a web service gives the finding of a race. Needs `script`, chromium, curl,
 * PostgreSQL, and a `python` with the packages redis, psycopg and flask.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { html } from '../../src/report/html/text.ts';
import { findProgram } from '../../src/servers/runtime/programs.ts';
import { stepsOf, WALKTHROUGHS } from './walkthrough.fixture.ts';

const COMMAND = resolve('dist/bin/redlock-chaos.js');
const PICTURES = resolve('docs/pictures');

/** What a terminal shows, as it colours it. */
const SHADES = {
  dark: { page: '#16181c', text: '#d7dae0', 31: '#ff6b6b', 32: '#4cc26a', 33: '#e0b040' },
  light: { page: '#ffffff', text: '#1c1e21', 31: '#c9252d', 32: '#1a7f37', 33: '#9a6700' },
} as const;
type Shade = keyof typeof SHADES;

const ESCAPE = String.fromCharCode(27);
const SEQUENCE = new RegExp(`${ESCAPE}\\[(\\d*)m`);

/** Bold, dim and three colours are all that a report uses; each ends what it began. */
const colored = (text: string, shade: Shade): string => {
  const [first = '', ...rest] = text.split(SEQUENCE);
  let open = 0;
  let page = html(first);
  for (let index = 0; index < rest.length; index += 2) {
    const code = rest[index] ?? '';
    const words = rest[index + 1] ?? '';
    const style =
      { 1: 'font-weight:bold', 2: 'opacity:.65' }[code] ??
      (code in SHADES[shade] ? `color:${SHADES[shade][code as '31']}` : '');
    if (style !== '') {
      open += 1;
      page += `<span style="${style}">`;
    } else if (open > 0) {
      open -= 1;
      page += '</span>';
    }
    page += html(words);
  }
  return page;
};

/** What `report` prints for a terminal of that width. */
const printed = (runOrFinding: string, columns: number, cwd = '.'): string => {
  const command = `stty cols ${columns}; ${process.execPath} ${COMMAND} report ${runOrFinding}`;
  return execFileSync('script', ['--quiet', '--return', '--command', command, '/dev/null'], {
    cwd,
    encoding: 'utf8',
  });
};

const terminal = async (
  browser: Browser,
  text: string,
  shade: Shade,
  name: string,
): Promise<void> => {
  const { page: background, text: color } = SHADES[shade];
  const page = await browser.newPage({ viewport: { width: 1_400, height: 800 } });
  const lines = text.split(/\r?\n/).map((line) => colored(line, shade));
  await page.setContent(
    `<pre style="display:inline-block;margin:0;padding:16px;background:${background};color:${color};font:13px/1.35 'DejaVu Sans Mono',monospace">${lines.join('\n').trim()}</pre>`,
  );
  await page.locator('pre').screenshot({ path: join(PICTURES, `${name}.png`) });
};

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
  const browser = await chromium.launch({
    executablePath: findProgram('chromium'),
    args: ['--disable-background-networking'],
  });
  await terminal(browser, printed(run, 110), 'dark', 'terminal-dark');
  await terminal(browser, printed(run, 110), 'light', 'terminal-light');
  await terminal(browser, printed(run, 80), 'dark', 'terminal-80-columns');
  await terminal(browser, race, 'dark', 'finding-dark');
  await terminal(browser, race, 'light', 'finding-light');
  await pageOf(browser, page, 'page', 1_100);
  await pageOf(browser, scorecard, 'scorecard', 1_760);
  await browser.close();
} finally {
  rmSync(folder, { recursive: true });
  if (run !== '') rmSync(run, { recursive: true });
}
