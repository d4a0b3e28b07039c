/**
 * Lets an end-to-end test run its command without root, as users do. Root is allowed much that they
 * are not, above all in the namespaces of the servers, the guard and the project's copy.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempDisposableSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shellWords } from '../model/shell-words.ts';
import { cacheFolder, lookForProgram } from '../servers/runtime/programs.ts';

const NOBODY = 65534;
const CLONE = fileURLToPath(new URL('../..', import.meta.url));
const PROGRAMS = ['node', 'python3', 'redis-server', 'postgres', 'toxiproxy-server'];

/** The clone itself may be closed, so its entries are listed. */
const neededPaths = (): string[] => {
  const programs = [process.execPath, ...PROGRAMS.flatMap((name) => lookForProgram(name) ?? [])];
  const paths = [
    ...readdirSync(CLONE).map((name) => join(CLONE, name)),
    cacheFolder('bin'),
    cacheFolder('own-locks'),
    // A program finds its libraries beside its folder.
    ...programs.flatMap((path) => [dirname(path), dirname(dirname(realpathSync(path)))]),
  ];
  return [...new Set(paths.filter(existsSync).map((path) => realpathSync(path)))].sort();
};

/** The outermost folder above this path that other users cannot enter, such as /root. */
const closedFolderAbove = (path: string): string | undefined => {
  const parent = dirname(path);
  if (parent === path) return undefined;
  return closedFolderAbove(parent) ?? (statSync(parent).mode & 0o001 ? undefined : parent);
};

/**
 * Shell commands that cover each closed folder with an open one, and mount the needed paths in it
 * again. They run in a mount namespace of their own, so nothing is opened to anybody else.
 */
const openingCommands = (): string[] => {
  const hidden = neededPaths().filter((path) => closedFolderAbove(path) !== undefined);
  const closed = new Set(hidden.flatMap((path) => closedFolderAbove(path) ?? []));
  const bind = (from: string, to: string, like: string): string[] => [
    statSync(like).isDirectory() ? `mkdir -p ${to}` : `mkdir -p "$(dirname ${to})"; : >>${to}`,
    `mount --rbind ${from} ${to}`,
  ];
  return [
    ...hidden.flatMap((path, index) => bind(shellWords([path]), `"$own/${index}"`, path)),
    ...[...closed].map((folder) => `mount -t tmpfs -o mode=755 open ${shellWords([folder])}`),
    ...hidden.flatMap((path, index) => bind(`"$own/${index}"`, shellWords([path]), path)),
  ];
};

/** The working folder becomes the user's project. Its home is empty, and lies outside. */
const wrapperOfRoot = (mountPoint: string, before = ''): string[] => {
  const script = [
    'set -e',
    'umask 022',
    `own=${shellWords([mountPoint])}`,
    'mount -t tmpfs -o mode=755 own "$own"',
    ...openingCommands(),
    'mkdir "$own/home"',
    `chown -R ${NOBODY}:${NOBODY} . "$own/home"`,
    before,
    'unset XDG_CACHE_HOME XDG_CONFIG_HOME XDG_RUNTIME_DIR',
    `export HOME="$own/home" PATH="$PATH"${shellWords([delimiter + cacheFolder('bin')])}`,
    `exec setpriv --reuid=${NOBODY} --regid=${NOBODY} --clear-groups "$@"`,
  ];
  return ['unshare', '--mount', 'sh', '-c', script.join('\n'), 'as-ordinary-user'];
};

/**
 * `wrapper` is for a `RunningCommand`. It is empty if the test has no root anyway.
 * @param before shell commands that root runs last, such as a mount
 */
export const ordinaryUser = (
  before?: string,
): Disposable & { readonly wrapper: readonly string[] } => {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'rlc-test-'));
  const wrapper = process.getuid?.() === 0 ? wrapperOfRoot(folder.path, before) : [];
  return { wrapper, [Symbol.dispose]: folder.remove };
};

/** Ubuntu allows user namespaces only to root, unless that is turned off. */
export const canRunAsOrdinaryUser = (): boolean =>
  process.getuid?.() !== 0 ||
  spawnSync('unshare', [
    ...['--mount', 'setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'],
    ...['unshare', '-rm', 'true'],
  ]).status === 0;
