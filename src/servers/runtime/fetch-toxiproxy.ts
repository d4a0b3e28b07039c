/**
 * Installs toxiproxy-server into our cache folder, for `redlock-chaos setup`. Local mode needs it,
 * and Linux distributions have no package of it. The released program is downloaded, or built with
 * Go if that fails.
 */
import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempDisposableSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { InfrastructureError, messageOf } from '../../model/errors.ts';
import type { Millis } from '../../model/time.ts';
import { cacheFolder, lookForProgram } from './programs.ts';

const VERSION = '2.13.0';
const RELEASES = 'https://github.com/Shopify/toxiproxy/releases/download';
const MODULE = `github.com/Shopify/toxiproxy/v2/cmd/server@v${VERSION}`;
/** Without this, a program that Go has built reports the version `git`. */
const SET_VERSION = `-ldflags=-X=github.com/Shopify/toxiproxy/v2.Version=${VERSION}`;
const DOWNLOAD_LIMIT: Millis = 120_000;

/** The architecture's name in Toxiproxy's releases. */
const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;

const download = async (url: string, file: string): Promise<void> => {
  const answer = await fetch(url, { signal: AbortSignal.timeout(DOWNLOAD_LIMIT) });
  if (!answer.ok) throw new Error(`status ${answer.status}`);
  writeFileSync(file, Buffer.from(await answer.arrayBuffer()));
  chmodSync(file, 0o755);
};

/** `fetch` says only that it failed; its cause says why. */
const reasonOf = (error: unknown): string =>
  messageOf(error instanceof Error && error.cause ? error.cause : error);

/**
 * Puts the program into the cache, where runs find it, and returns its path.
 * @param releases The URL under which the releases are.
 * @throws InfrastructureError that says how to get it by hand
 */
export const fetchToxiproxy = async (
  say: (line: string) => void,
  releases = RELEASES,
): Promise<string> => {
  const bin = cacheFolder('bin');
  const target = join(bin, 'toxiproxy-server');
  const url = `${releases}/v${VERSION}/toxiproxy-server-linux-${ARCHITECTURE}`;
  const manualSteps = { hint: `Download ${url}, save it as ${target}, and make it executable.` };
  mkdirSync(bin, { recursive: true });
  // The temporary folder is on the same disk as the target, so the rename is atomic, and a run sees
  // the whole program or none.
  using folder = mkdtempDisposableSync(join(bin, 'toxiproxy-'));
  say(`Fetching toxiproxy-server ${VERSION}`);
  const downloaded = join(folder.path, 'toxiproxy-server');
  try {
    await download(url, downloaded);
    renameSync(downloaded, target);
    return target;
  } catch (cause) {
    const reason = `its release cannot be fetched (${reasonOf(cause)})`;
    const go = lookForProgram('go');
    if (go === undefined) {
      throw new InfrastructureError(`toxiproxy-server: ${reason}, and there is no Go to build it`, {
        ...manualSteps,
        cause,
      });
    }
    say(`toxiproxy-server: ${reason}. Building it with Go, which takes half a minute`);
    // cgo is turned off, since there may be no C compiler.
    const env = { ...process.env, GOBIN: folder.path, CGO_ENABLED: '0' };
    await promisify(execFile)(go, ['install', SET_VERSION, MODULE], { env }).catch(
      (cause: unknown) => {
        throw new InfrastructureError(`toxiproxy-server cannot be built: ${messageOf(cause)}`, {
          ...manualSteps,
          cause,
        });
      },
    );
    renameSync(join(folder.path, 'server'), target); // Go names it after its folder
    return target;
  }
};
