/**
 * Runs a command of a built redlock-chaos on a worker. `REDLOCK_CHAOS_CLI` names another build than
 * this tree's.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';

export const ROOT = join(import.meta.dirname, '..', '..');
export const CLI = resolve(
  process.env.REDLOCK_CHAOS_CLI ?? join(ROOT, 'dist', 'bin', 'redlock-chaos.js'),
);
const SOURCES = ['bin', 'chaos', 'native', 'src', 'package-lock.json'];

const output = (cwd: string, program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();

/**
 * The last commit that changed the sources of the build, with `+` if they differ from it. So a
 * commit of results or docs does not make an interrupted measurement start again. An installed
 * package has only its version.
 */
export const identifyBuild = (): string => {
  const tree = join(dirname(CLI), '..', '..');
  if (!existsSync(CLI)) throw new Error(`${CLI} is missing: run npm run build`);
  if (!existsSync(join(tree, '.git'))) return output(tree, process.execPath, CLI, '--version');
  const builtAt = statSync(CLI).mtimeMs;
  const newer = output(tree, 'git', 'ls-files', ...SOURCES)
    .split('\n')
    .find(
      (file) => (statSync(join(tree, file), { throwIfNoEntry: false })?.mtimeMs ?? 0) > builtAt,
    );
  if (newer) throw new Error(`${newer} is newer than ${CLI}: run npm run build`);
  const isChanged = output(tree, 'git', 'status', '--porcelain', ...SOURCES) !== '';
  const commit = output(tree, 'git', 'log', '-1', '--format=%h', '--abbrev=8', '--', ...SOURCES);
  return `${commit}${isChanged ? '+' : ''}`;
};

/** Whether a result of the build `measured` holds for `build`. Uncommitted sources have no name. */
export const isSameBuild = (measured: string, build: string): boolean =>
  measured === build && !build.endsWith('+');

/** `./bin/check` installs servers in these folders. */
export const env = {
  ...process.env,
  PATH: [process.env.PATH, join(homedir(), '.cache', 'redlock-chaos', 'bin'), '/usr/sbin'].join(
    delimiter,
  ),
};

export interface Invocation {
  readonly args: readonly string[];
  /** Emptied first. It keeps the runs, the finds and the output. */
  readonly folder: string;
  /** Where the command runs, and so keeps its runs. Default: `folder`. */
  readonly cwd?: string;
  /** The program of another build. */
  readonly cli?: string | undefined;
  /** Interrupts the command once its progress shows this. */
  readonly hasSeenEnough?: (progress: string) => boolean;
  readonly signal: AbortSignal;
}

export const invoke = async ({
  args,
  folder,
  cwd = folder,
  cli = CLI,
  hasSeenEnough,
  signal,
}: Invocation): Promise<{ stdout: string; stderr: string; exitCode: number }> => {
  signal.throwIfAborted();
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  // In its own process group, it gets only one SIGINT. A second would skip the removal of its
  // servers.
  const child = spawn(process.execPath, [cli, ...args], {
    cwd,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const interrupt = () => child.killed || child.kill('SIGINT');
  const printed = { stdout: '', stderr: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    printed.stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    printed.stderr += text;
    writeFileSync(join(folder, 'progress.log'), text, { flag: 'a' });
    if (hasSeenEnough?.(printed.stderr)) interrupt();
  });
  signal.addEventListener('abort', interrupt);
  const [exitCode] = await once(child, 'close');
  signal.removeEventListener('abort', interrupt);
  signal.throwIfAborted();
  writeFileSync(join(folder, 'result.json'), printed.stdout);
  return { ...printed, exitCode };
};

/** Runs a command with its output in this terminal. Resolves to its exit code. */
export const show = async (args: readonly string[]): Promise<number> => {
  const [code] = await once(
    spawn(process.execPath, [CLI, ...args], { env, stdio: 'inherit' }),
    'close',
  );
  return code ?? 1;
};
