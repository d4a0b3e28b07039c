/** `--open`: the HTML report in the browser. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf } from '../../model/errors.ts';
import { RUNS } from '../../model/runs-folder.ts';

export const OPEN =
  'open the HTML report in the browser; without --report html=file it is written to .redlock-chaos/report.html';

/** The variable that a round of `--watch` gets. It writes the page, and `--watch` opens it once. */
export const WATCHED_ROUND = 'REDLOCK_CHAOS_WATCHED_ROUND';

const HTML = 'html';

/** The requested reports, with a file for the page. `open`: whether there must be one. */
export const withPage = (
  requests: readonly string[],
  open: boolean | undefined,
): readonly string[] =>
  !open || pageIn(requests) !== undefined
    ? requests
    : [...requests.filter((request) => request !== HTML), `${HTML}=${join(RUNS, 'report.html')}`];

const pageIn = (requests: readonly string[]): string | undefined =>
  requests.find((request) => request.startsWith(`${HTML}=`))?.slice(HTML.length + 1);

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

/**
 * Without a browser, `say` gets the path. Does nothing if the page could not be written, which is
 * reported already.
 */
export const openPage = async (
  requests: readonly string[],
  say: (line: string) => void,
): Promise<void> => {
  const file = pageIn(requests);
  if (file === undefined || !existsSync(file)) return;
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
