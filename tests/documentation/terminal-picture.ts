/** Draws what the command prints as a picture in docs/pictures. */
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import type { Browser } from 'playwright-core';
import { html } from '../../src/report/html/text.ts';

export const COMMAND = resolve('dist/bin/redlock-chaos.js');
export const PICTURES = resolve('docs/pictures');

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
export const printed = (runOrFinding: string, columns: number, cwd = '.'): string => {
  const command = `stty cols ${columns}; ${process.execPath} ${COMMAND} report ${runOrFinding}`;
  return execFileSync('script', ['--quiet', '--return', '--command', command, '/dev/null'], {
    cwd,
    encoding: 'utf8',
  });
};

export const terminal = async (
  browser: Browser,
  text: string,
  shade: Shade,
  name: string,
): Promise<void> => {
  const { page: background, text: color } = SHADES[shade];
  const page = await browser.newPage({ viewport: { width: 1_400, height: 800 } });
  const lines = text.split(/\r?\n/).map((line) => colored(line, shade));
  await page.setContent(
    `<pre style="display:inline-block;margin:0;padding:16px;background:${background};color:${color};font:13px/1.35 'DejaVu Sans Mono',monospace">${lines
      .join('\n')
      .replace(/^\s*\n/, '')
      .trimEnd()}</pre>`,
  );
  await page.locator('pre').screenshot({ path: join(PICTURES, `${name}.png`) });
};
