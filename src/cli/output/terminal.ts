/**
 * Detects what the user's terminal can show (width, colour and Unicode), and renders the report of
 * a single run for it.
 */

import type { RunResult } from '../../model/verdict.ts';
import { renderTerminal } from '../../report/terminal/terminal.ts';
import type { TerminalOptions } from '../../report/text/style.ts';
import { timelineOf } from '../../report/timeline/read-timeline.ts';
import { docsFrom } from '../../servers/runtime/package-root.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';

/** Honours NO_COLOR (https://no-color.org), and falls back to ASCII if the locale is not UTF-8. */
export const terminalOptions = (stream: NodeJS.WriteStream = process.stdout): TerminalOptions => {
  const locale = process.env['LC_ALL'] || process.env['LC_CTYPE'] || process.env['LANG'] || '';
  return {
    width: stream.columns ?? Number(process.env['COLUMNS'] ?? 0),
    color: stream.isTTY === true && !process.env['NO_COLOR'] && process.env['TERM'] !== 'dumb',
    unicode: /utf-?8/i.test(locale) || process.platform === 'darwin',
    docs: docsFrom(process.cwd()),
  };
};

interface ReportOptions {
  /** The name to show for the history, if it is not the file in the run's folder. */
  readonly history?: string;
  readonly verbose?: boolean | undefined;
}

export const reportOf = async (
  result: RunResult,
  historyBytes: AsyncIterable<Uint8Array>,
  { history, verbose = false }: ReportOptions = {},
): Promise<string> => {
  const masked = commandMask.data(result);
  return renderTerminal(masked, await timelineOf(masked, commandMask.history(historyBytes)), {
    ...terminalOptions(),
    cwd: process.cwd(),
    verbose,
    ...(history !== undefined && { history }),
  });
};
