/**
 * The time from `test` to its answer: `npx tsx bench/test.ts [NAME...]`. A name is `python` for the starter, or a row of `bench/libraries`.
 * `--earlier FOLDER` has another build, whose `run` and `hunt --only single` are timed in turn.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { JsonDocument } from '../src/report/formats/json.ts';
import { choose } from './harness/benchmark.ts';
import { buildWorker } from './harness/build-worker.ts';
import { env, identifyBuild, ROOT } from './harness/product.ts';
import { readRows } from './libraries/libraries.ts';

const USUAL = ['python', 'redisson-single', 'kazoo-zookeeper-single', 'etcd-concurrency-etcd-single', 'consul-api-consul-single'];

const { values, positionals } = parseArgs({ allowPositionals: true, options: { earlier: { type: 'string' } } });

/** The starter needs a `python3` with redis-py on the PATH. */
const wordsOf = (name: string): string[] =>
  name === 'python'
    ? ['--on', 'single', '--', 'python3', join(ROOT, 'starters/python/worker.py')]
    : choose(readRows(), [name], (row) => [row.name]).flatMap(({ on, worker, library, variant = [] }) =>
        ['--on', on, '--', buildWorker(worker, library.version).path, variant].flat(),
      );

/** The shell's `times` ends with the CPU time of its children: `0m1.23s 0m0.45s`. */
const cpuIn = (output: string): number =>
  [...output.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2).reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);

const timed = (build: string, name: string, command: readonly string[]) => {
  const cwd = join(ROOT, '.redlock-chaos', 'bench', 'test', name);
  mkdirSync(cwd, { recursive: true });
  const words = [process.execPath, join(build, 'dist/bin/redlock-chaos.js'), ...command, '--infra', 'local', '--json', ...wordsOf(name)];
  const began = performance.now();
  const { stdout, stderr } = spawnSync('sh', ['-c', '"$@"; times >&2', 'sh', ...words], { cwd, env, encoding: 'utf8', maxBuffer: 2 ** 28 });
  if (stdout === '') throw new Error(`${name}: ${stderr}`);
  writeFileSync(join(cwd, `${command[0]}.json`), stdout);
  return { stdout, seconds: Math.round((performance.now() - began) / 1_000), cpu: Math.round(cpuIn(stderr)) };
};

console.log(`at ${identifyBuild()}`);
for (const name of positionals.length > 0 ? positionals : USUAL) {
  const { stdout, seconds, cpu } = timed(ROOT, name, ['test']);
  const { runs, answer }: JsonDocument = JSON.parse(stdout);
  console.log(`${name}: ${seconds} s, ${cpu} s of CPU time, ${runs.length} runs, exit ${answer?.exitCode}. ${answer?.notes.join(' ')}`);
  if (values.earlier === undefined) continue;
  const earlier = resolve(values.earlier);
  const [run, hunt] = [timed(earlier, name, ['run']).seconds, timed(earlier, name, ['hunt', '--only', 'single']).seconds];
  console.log(`  earlier: ${run} s + ${hunt} s; now ${(seconds / (run + hunt)).toFixed(2)} of that time`);
}
