/**
 * The time from `test` to its answer: `node bench/test.ts [--earlier FOLDER] [NAME...]`. A name
 * is `readme` for a BullMQ worker, `python` for the starter, or a row of `bench/libraries`.
 * `--earlier` has another build, which runs each case first. `--install` only installs the cases.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { JsonDocument } from '../src/report/formats/json.ts';
import { choose } from './harness/benchmark.ts';
import { buildWorker } from './harness/build-worker.ts';
import { env, identifyBuild, ROOT } from './harness/product.ts';
import { pythonStarter, queueWorker } from './harness/usual-programs.ts';
import { readRows } from './libraries/libraries.ts';

const USUAL = ['readme', 'python', 'kazoo-zookeeper-single', 'redisson-single'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { earlier: { type: 'string' }, install: { type: 'boolean' } },
});

const library = (name: string): string[] =>
  choose(readRows(), [name], (row) => [row.name]).flatMap(({ on, worker, library, variant = [] }) =>
    ['--on', on, '--', buildWorker(worker, library.version).path, variant].flat(),
  );

const wordsOf = (name: string): string[] => {
  if (name === 'readme') return queueWorker();
  return name === 'python' ? pythonStarter() : library(name);
};

/**
 * The CPU time of the whole machine, which must therefore be idle. Summing our child processes
 * would miss every program that was killed with its contender.
 */
const cpuSeconds = (): number =>
  cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0) /
  1_000;

const timed = (label: string, build: string, name: string, words: readonly string[]) => {
  const cwd = join(ROOT, '.redlock-chaos', 'bench', 'test', name, label);
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd, { recursive: true });
  const args = [
    resolve(build, 'dist/bin/redlock-chaos.js'),
    'test',
    '--infra',
    'local',
    '--json',
    ...words,
  ];
  const began = performance.now();
  const cpuBefore = cpuSeconds();
  const { stdout, stderr, status } = spawnSync(process.execPath, args, {
    cwd,
    env,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const wall = (performance.now() - began) / 1_000;
  const cpu = cpuSeconds() - cpuBefore;
  if (stdout === '') throw new Error(`${name}: ${stderr}`);
  writeFileSync(join(cwd, 'test.json'), stdout);
  const { runs, answer }: JsonDocument = JSON.parse(stdout);
  console.log(
    `${name}, ${label}: ${wall.toFixed(0)} s, ${cpu.toFixed(0)} s of CPU time, ${runs.length} runs, exit ${status}. ${answer.headline}. ${answer.notes.join(' ')}`,
  );
  return { wall, cpu };
};

const cases = (positionals.length > 0 ? positionals : USUAL).map(
  (name) => [name, wordsOf(name)] as const,
);
if (!values.install) {
  console.log(`at ${identifyBuild()}`);
  for (const [name, words] of cases) {
    const earlier = values.earlier && timed('earlier', values.earlier, name, words);
    const now = timed('now', ROOT, name, words);
    if (earlier) {
      console.log(
        `${name}: ${(now.wall / earlier.wall).toFixed(2)} of the time, ${(now.cpu / earlier.cpu).toFixed(2)} of the CPU time`,
      );
    }
  }
}
