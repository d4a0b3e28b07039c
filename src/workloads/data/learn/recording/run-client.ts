/** Runs the user's commands for a recording. */

import { join } from 'node:path';
import { withPlaceholder } from '../../../../model/placeholder.ts';
import { LISTEN } from '../../../../model/service.ts';
import type { Address } from '../../../../model/topology.ts';
import type { ShellResult } from '../../../../testbed/shell.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { portOf, redirected } from '../../service/clients/clients.ts';
import { runPreparation, UNPREPARED } from '../../service/clients/preparation.ts';

/**
 * As with every command, the user's other variables are withheld, because one may have the address
 * of production. These only tell a test runner where its browser and its screen are.
 */
const FOR_BROWSERS =
  /^(?:CI|DISPLAY|WAYLAND_DISPLAY|XAUTHORITY|XDG_(?:CACHE_HOME|RUNTIME_DIR)|CHROME_(?:BIN|PATH)|PLAYWRIGHT_\w+_PATH|PUPPETEER_(?:EXECUTABLE_PATH|CACHE_DIR)|CYPRESS_(?:CACHE_FOLDER|RUN_BINARY))$/;

export const LOOPBACK_IP = '127.0.0.1';

/**
 * The host in the address that a client gets. Development servers such as that of Next.js accept
 * only `localhost` as an origin. But cookies do not pass from one name to the other, so a user who
 * has written `127.0.0.1` for the application keeps that.
 */
export const hostForClient = ({ shell, options }: DataBed): string => {
  const texts = [shell.fill(options.client ?? ''), ...Object.values(shell.variables)];
  const ports = [portOf(shell), '$PORT', options.recordPort ?? []].flat();
  const isWritten = ports.some((port) =>
    texts.some((text) => text.includes(`${LOOPBACK_IP}:${port}`)),
  );
  return isWritten ? LOOPBACK_IP : 'localhost';
};

export const urlOf = ({ host, port }: Address): string => `http://${host}:${port}`;

export const runClient = async (
  bed: DataBed,
  command: string,
  address: Address,
  signal: AbortSignal,
): Promise<ShellResult> => {
  const { shell } = bed;
  const { port } = address;
  const url = urlOf(address);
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
    name: '--client',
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
