/** Runs the user's commands for a recording. */

import { join } from 'node:path';
import { withPlaceholder } from '../../../model/placeholder.ts';
import { LISTEN } from '../../../model/service.ts';
import type { ShellResult } from '../../../testbed/shell.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { redirected } from '../clients/clients.ts';
import { runPreparation, UNPREPARED } from '../clients/preparation.ts';

/**
 * As with every command, the user's other variables are withheld, because one may have the address
 * of production. These only tell a test runner where its browser and its screen are.
 */
const FOR_BROWSERS =
  /^(?:CI|DISPLAY|WAYLAND_DISPLAY|XAUTHORITY|CHROME_(?:BIN|PATH)|PLAYWRIGHT_\w+_PATH|PUPPETEER_(?:EXECUTABLE_PATH|CACHE_DIR)|CYPRESS_(?:CACHE_FOLDER|RUN_BINARY))$/;

export const urlOf = (port: number): string => `http://127.0.0.1:${port}`;

export const runClient = async (
  bed: DataBed,
  command: string,
  port: number,
  signal: AbortSignal,
): Promise<ShellResult> => {
  const { shell } = bed;
  const url = urlOf(port);
  const inherited = Object.entries(process.env).flatMap(([name, value = '']) =>
    FOR_BROWSERS.test(name) && !(name in shell.variables) ? [[name, value] as const] : [],
  );
  const variables = {
    ...Object.fromEntries(inherited),
    ...redirected(shell, port),
    BASE_URL: url,
    CYPRESS_BASE_URL: url,
    PLAYWRIGHT_TEST_BASE_URL: url,
    // After a failure, Playwright would serve its report and never end.
    PLAYWRIGHT_HTML_OPEN: 'never',
  };
  let output = '';
  using _ = bed.showWait('your client to end', () => output);
  const filled = withPlaceholder(withPlaceholder(command, '{url}', url), LISTEN, String(port));
  return await shell.run(filled, signal, {
    variables,
    onOutput: (text) => {
      output = text;
    },
  });
};

/**
 * An application that migrates at its start can be seeded only afterwards, by `--prepare`.
 * @throws PreparationError
 */
export const runPrepare = async ({
  options: { prepare: command },
  shell,
  signal,
}: DataBed): Promise<void> => {
  if (command === undefined) return;
  const cookieFile = join(shell.fill('{folder}'), '.cookies');
  await runPreparation(
    { command, name: '--prepare', shell, variables: {}, cookieFile, signal },
    UNPREPARED,
  );
};
