/** Finds out what the terminal can show, and renders the report for it. */

import type { RunResult } from '../../model/verdict.ts';
import { renderTerminal } from '../../report/terminal/terminal.ts';
import type { TerminalOptions } from '../../report/text/style.ts';
import { timelineOf } from '../../report/timeline/excerpt.ts';
import { docsFrom } from '../../servers/runtime/package-root.ts';

/** https://no-color.org; ASCII where the locale is not UTF-8. */
export const terminalOptions = (): TerminalOptions => {
  const locale = process.env['LC_ALL'] || process.env['LC_CTYPE'] || process.env['LANG'] || '';
  return {
    width: process.stdout.columns ?? Number(process.env['COLUMNS'] ?? 0),
    color:
      process.stdout.isTTY === true && !process.env['NO_COLOR'] && process.env['TERM'] !== 'dumb',
    unicode: /utf-?8/i.test(locale) || process.platform === 'darwin',
    docs: docsFrom(process.cwd()),
  };
};

export const VERBOSE = 'show every run, skip and check, and whole timelines';

interface ReportOptions {
  /** What the file is called, where it is not in the run's folder. */
  readonly history?: string;
  readonly verbose?: boolean | undefined;
}

/** `bytes`: of its history, from the beginning. */
export const reportOf = async (
  result: RunResult,
  bytes: AsyncIterable<Uint8Array>,
  { history, verbose = false }: ReportOptions = {},
): Promise<string> =>
  renderTerminal(result, await timelineOf(result, bytes), {
    ...terminalOptions(),
    cwd: process.cwd(),
    verbose,
    ...(history !== undefined && { history }),
  });
