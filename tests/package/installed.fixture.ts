/** Makes the package, installs it in an empty folder, and checks that the command works there. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { leftBehind } from '../../src/cli/command.fixture.ts';

export const ROOT = new URL('../..', import.meta.url).pathname;

export const registryAnswers = spawnSync('npm', ['ping', '--fetch-retries=0']).status === 0;
/** Without a registry, npm's cache must suffice. */
const SOURCE = registryAnswers ? '--prefer-offline' : '--offline';

/** Ends an installation that hangs. A clone downloads all that the build needs. */
export const INSTALL_LIMIT = 1_200_000;

/** The registry has the binaries of nodejs.org, a package for each kind of machine. */
export const NODE_BINARIES = `node-${process.platform}-${process.arch}`;

export const run = (cwd: string, program: string, ...words: string[]): string =>
  execFileSync(program, words, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

/** A repository with one commit: the project as it stands. */
export const cloneTo = (repository: string): void => {
  const files = run(ROOT, 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard')
    .split('\0')
    .filter(Boolean);
  for (const file of files) cpSync(join(ROOT, file), join(repository, file));
  run(repository, 'git', 'init', '--quiet');
  run(repository, 'git', 'add', '--all');
  run(
    repository,
    'git',
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@localhost',
    'commit',
    '--quiet',
    '--message',
    'As it stands',
  );
};

/**
 * Creates `folder`. npm 12 needs `--allow-git` for a package from git, and older versions ignore
 * it.
 */
export const npmInstall = (
  folder: string,
  what: readonly string[],
  context?: TestContext,
): void => {
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{}');
  const { status, stderr } = spawnSync('npm', ['install', SOURCE, '--allow-git=root', ...what], {
    cwd: folder,
    encoding: 'utf8',
  });
  context?.skip(
    SOURCE === '--offline' && stderr.includes('ENOTCACHED'),
    `no npm registry answers, and npm's cache lacks something of ${what.join(' and ')}`,
  );
  expect(status, stderr).toBe(0);
};

/**
 * Checks only that the run reaches a verdict and leaves nothing behind. Other tests check the
 * verdict.
 */
export const expectFailover = async (
  folder: string,
  program: string,
  ...words: readonly string[]
): Promise<void> => {
  const run = ['run', '-s', 'failover', '-l', 'sentinel', '--infra', 'local', '--retries', '0'];
  const { stdout, stderr } = spawnSync(program, [...words, ...run], {
    cwd: folder,
    encoding: 'utf8',
  });
  expect(stdout, stderr).toMatch(/Verdict {2}(KNOWN UNSAFE|INCONCLUSIVE)/);
  expect(await leftBehind()).toEqual([]);
};
