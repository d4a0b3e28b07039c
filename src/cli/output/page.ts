/**
 * Implements `--open`: makes sure that an HTML report (the page) is written to a file, and opens
 * that file in the browser.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf } from '../../model/errors.ts';
import { RUNS } from '../../model/runs-folder.ts';

/**
 * The environment variable that marks a child process of `--watch`. The child writes the page but
 * does not open it, because the parent opens it once for all rounds.
 */
export const WATCHED_ROUND = 'REDLOCK_CHAOS_WATCHED_ROUND';

const HTML = 'html';

/**
 * Returns the values of `--report`. If `open` is set and none of them writes HTML to a file, such a
 * value is added.
 */
export const withPage = (
  reportSpecs: readonly string[],
  open: boolean | undefined,
): readonly string[] =>
  !open || pageFileIn(reportSpecs) !== undefined
    ? reportSpecs
    : [...reportSpecs.filter((spec) => spec !== HTML), `${HTML}=${join(RUNS, 'report.html')}`];

const pageFileIn = (reportSpecs: readonly string[]): string | undefined =>
  reportSpecs.find((spec) => spec.startsWith(`${HTML}=`))?.slice(HTML.length + 1);

/** Over SSH and in CI, a browser would open where nobody sees it. */
const hasBrowser = ({
  CI,
  SSH_CONNECTION,
  DISPLAY,
  WAYLAND_DISPLAY,
  WSL_DISTRO_NAME,
}: NodeJS.ProcessEnv): boolean =>
  !CI &&
  !SSH_CONNECTION &&
  (process.platform !== 'linux' || Boolean(DISPLAY || WAYLAND_DISPLAY || WSL_DISTRO_NAME));

/** Does nothing if the page could not be written, which has already been reported. */
export const openPage = async (
  reportSpecs: readonly string[],
  say: (line: string) => void,
): Promise<void> => {
  const file = pageFileIn(reportSpecs);
  if (file !== undefined && existsSync(file)) await openFile(file, say);
};

/** Opens the file, or prints its path if there is no browser. */
export const openFile = async (file: string, say: (line: string) => void): Promise<void> => {
  const path = resolve(file);
  if (!hasBrowser(process.env)) {
    say(`There is no browser here. The report is in ${path}`);
    return;
  }
  try {
    const { default: open } = await import('open');
    await open(path);
    say(`Opened ${path}`);
  } catch (error) {
    say(`The browser cannot be opened (${messageOf(error)}). The report is in ${path}`);
  }
};
