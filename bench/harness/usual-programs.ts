/**
 * Installs two small programs that several benchmarks time. Each function returns the words that
 * follow `redlock-chaos test`.
 */
import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CACHE, digestOf, once } from './build-worker.ts';
import { ROOT } from './product.ts';

/** @returns the folder in which the shell command has run */
const installed = (name: string, command: string): string => {
  const cwd = join(CACHE, 'test', name);
  mkdirSync(cwd, { recursive: true });
  once(join(cwd, '.installed'), digestOf(command), () =>
    execSync(command, { cwd, stdio: ['ignore', 2, 2] }),
  );
  return cwd;
};

/** A BullMQ worker under Sentinel. */
export const queueWorker = (): string[] => {
  const file = join(
    installed('readme', 'npm install --prefix . --no-audit --no-fund bullmq@6.9.0 ioredis@5.11.1'),
    'worker.mjs',
  );
  writeFileSync(file, readFileSync(join(ROOT, 'bench/applications/bullmq/worker.mjs')));
  return ['--on', 'sentinel', '--', process.execPath, file];
};

export const pythonStarter = (): string[] => {
  const python = join(
    installed('python', 'python3 -m venv . && bin/pip install --quiet redis'),
    'bin/python',
  );
  return ['--on', 'single', '--', python, join(ROOT, 'starters/python/worker.py')];
};
