/** Sets up the projects of `projects/` as their teams would: install the packages, and run `init`. */
import { execFileSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CACHE } from '../harness/build-worker.ts';
import { CLI, env } from '../harness/product.ts';

const NPM = 'npm install --loglevel=error --no-audit --no-fund';

/**
 * The command that installs each project's packages. Maven does that in the test's `build`. The
 * slowest project is first, so that the others can run beside it.
 */
const INSTALLS = {
  redisson: 'true',
  'node-redlock': NPM,
  redsync: 'go get github.com/go-redsync/redsync/v4/redis/goredis/v9@v4.18.1',
  'redis-py': 'python3 -m venv .venv && .venv/bin/pip install --quiet -r requirements.txt',
  'advisory-lock': NPM,
} as const;

export type ProjectName = keyof typeof INSTALLS;
export const PROJECTS = Object.keys(INSTALLS) as ProjectName[];

/** What `init`, `test` and `accept` have written. */
const WRITTEN = [
  'lock-test',
  'redlock-chaos.yaml',
  'redlock-chaos.baseline.yaml',
  '.redlock-chaos',
];

/** @returns the folder of the project, which has no baseline and no earlier run */
export const setUp = (name: ProjectName): string => {
  // Inside the repository, `init` would take our own packages for those of the project.
  const folder = join(CACHE, 'nights', name);
  for (const written of WRITTEN) rmSync(join(folder, written), { recursive: true, force: true });
  cpSync(join(import.meta.dirname, 'projects', name), folder, { recursive: true });
  const options = { cwd: folder, env, stdio: 'pipe' } as const;
  execFileSync('sh', ['-c', INSTALLS[name]], options);
  execFileSync(process.execPath, [CLI, 'init'], options);
  return folder;
};
