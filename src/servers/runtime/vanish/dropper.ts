/** Finds the program of native/drop-packets.c, for this machine and for a relay's container. */

import { readFileSync } from 'node:fs';
import { nativeProgramPath } from '../package-root.ts';

/** By the values of `process.arch`. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'arm64' };

/** A clause for the user. Undefined if this machine can run the program. */
export const whyNoDropper = ({
  platform,
  arch,
}: Pick<NodeJS.Process, 'platform' | 'arch'> = process): string | undefined =>
  platform === 'linux' && arch in ARCHITECTURES
    ? undefined
    : 'the test can drop packets only if it runs on Linux, on x86-64 or arm64';

export const ownDropper = (): string =>
  nativeProgramPath('drop-packets', ARCHITECTURES[process.arch] ?? process.arch);

/** Each in Base64, since an engine may have another processor than this machine. */
export const allDroppers = (): Record<string, string> =>
  Object.fromEntries(
    Object.entries(ARCHITECTURES).map(([arch, name]) => [
      arch,
      readFileSync(nativeProgramPath('drop-packets', name), 'base64'),
    ]),
  );
