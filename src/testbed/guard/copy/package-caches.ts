/**
 * The caches of package managers, which the user's commands share with the rest of the machine. In
 * the copy, a tool could neither lock its cache against other users of it, nor update its index.
 * A cache that is missing here works all the same, since its new files are kept.
 */

import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';

/** `~/.cache` is not shared as a whole, since applications keep files there that are costly. */
const IN_CACHE_FOLDER = [
  ...['node/corepack', 'node-gyp', 'pnpm', 'yarn', 'deno', 'prisma'],
  ...['pip', 'pipenv', 'uv', 'pypoetry/cache', 'pypoetry/artifacts'],
  ...['go-build', 'composer', 'gem', 'coursier'],
];
const IN_HOME = [
  ...['.npm', '.local/share/pnpm/store', '.yarn/berry', '.bun/install/cache'],
  ...['.m2/repository', '.m2/wrapper', '.gradle/caches', '.gradle/wrapper', '.gradle/daemon'],
  ...['.ivy2/cache', '.nuget/packages', '.composer/cache', '.bundle/cache', '.hex/packages'],
  // Each `go` command updates its counters there, which the answer would list as changed files.
  '.config/go/telemetry',
];
const IN_CARGO_HOME = ['registry', 'git', '.global-cache', '.package-cache'];

/** @param variables those of the commands */
export const packageCaches = (variables: Readonly<Record<string, string>>): string[] => {
  const home = variables['HOME'] || homedir();
  const cacheFolder = variables['XDG_CACHE_HOME'] || join(home, '.cache');
  const cargoHome = variables['CARGO_HOME'] || join(home, '.cargo');
  const goPath = variables['GOPATH']?.split(delimiter)[0] || join(home, 'go');
  return [
    ...IN_HOME.map((path) => join(home, path)),
    ...IN_CACHE_FOLDER.map((path) => join(cacheFolder, path)),
    ...IN_CARGO_HOME.map((path) => join(cargoHome, path)),
    ...['pkg/mod', 'pkg/sumdb'].map((path) => join(goPath, path)),
    ...['GOCACHE', 'GOMODCACHE'].flatMap((name) => variables[name] || []),
  ];
};
