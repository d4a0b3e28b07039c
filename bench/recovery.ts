/**
 * The answers and the times of the situation `recovery`, for the programs in tests/services/failover:
 * `node bench/recovery.ts [--busy] [--earlier FOLDER] [NAME...]`. A name chooses the cases that
 * contain it. `--busy` runs them beside two busy loops. `--earlier` has another build, with which a
 * whole test on Sentinel is compared instead.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import type { JsonDocument } from '../src/report/formats/json.ts';
import { env, ROOT } from './harness/product.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { earlier: { type: 'string' }, busy: { type: 'boolean' } },
});

const program = (file: string, ...form: string[]): string[] => [
  '--',
  'node',
  join(ROOT, 'tests/services/failover', file),
  ...form,
];

const CORRECT_PROGRAMS = {
  lock: program('lock.mjs'),
  worker: program('worker.mjs', 'queue'),
  web: ['--request', 'POST /orders', ...program('web.mjs')],
};

const CASES: readonly (readonly [name: string, words: readonly string[]])[] = [
  ...['managed', 'sentinel', 'cluster'].flatMap((on) =>
    Object.entries(CORRECT_PROGRAMS).map(
      ([kind, words]) => [`correct-${kind}-${on}`, ['--on', on, ...words]] as const,
    ),
  ),
  ...['defaults', 'gives-up', 'slow'].map(
    (client) =>
      [
        `client-${client}`,
        ['--on', 'managed', '--env', `CLIENT=${client}`, ...CORRECT_PROGRAMS.web],
      ] as const,
  ),
];

/** @returns the seconds of the test */
const timeTest = (name: string, build: string, words: readonly string[]): number => {
  const cwd = join(ROOT, '.redlock-chaos', 'bench', 'recovery', name);
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd, { recursive: true });
  const args = [resolve(build, 'dist/bin/redlock-chaos.js'), 'test', '--infra', 'local', '--json'];
  const began = performance.now();
  const options = { cwd, env, encoding: 'utf8', maxBuffer: 2 ** 28 } as const;
  const { stdout, stderr, status } = spawnSync(process.execPath, [...args, ...words], options);
  const seconds = (performance.now() - began) / 1_000;
  if (stdout === '') throw new Error(`${name}: ${stderr}`);
  writeFileSync(join(cwd, 'test.json'), stdout);
  const { answer }: JsonDocument = JSON.parse(stdout);
  console.log(`${name}: ${seconds.toFixed(0)} s, exit ${status}, ${answer.headline}`);
  return seconds;
};

const isChosen = ([name]: readonly [string, unknown]): boolean =>
  positionals.length === 0 || positionals.some((part) => name.includes(part));

for (let loops = values.busy ? 2 : 0; loops > 0; loops -= 1) {
  new Worker('for (;;);', { eval: true }).unref();
}

if (values.earlier === undefined) {
  for (const [name, words] of CASES.filter(isChosen)) {
    timeTest(name, ROOT, ['--only', 'recovery', '--require', 'recovery', ...words]);
  }
} else {
  for (const [kind, words] of Object.entries(CORRECT_PROGRAMS).filter(isChosen)) {
    const before = timeTest(`${kind}-earlier`, values.earlier, ['--on', 'sentinel', ...words]);
    const now = timeTest(`${kind}-now`, ROOT, ['--on', 'sentinel', ...words]);
    console.log(`${kind}: ${(now / before).toFixed(2)} times as long`);
  }
}
