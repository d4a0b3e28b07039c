/** Checks the waits and rates of `compare` against the same locks without it. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Command } from 'commander';
import type { LockSpeed } from '../../src/model/lock.ts';
import { wholeNumber } from '../../src/model/options/parsers.ts';
import type { Comparison } from '../../src/report/compare/figures.ts';
import { speedOf } from '../../src/testbed/contender/time-lock.ts';
import { choose, each, exitOnError, interruption } from '../harness/benchmark.ts';
import { buildWorker, type Recipe } from '../harness/build-worker.ts';
import { env, identifyBuild, invoke, ROOT } from '../harness/product.ts';
import { type Row, readRows } from '../libraries/libraries.ts';

const ROWS = ['redlock-independent', 'redis-semaphore-single', 'redis-py-single'];
const FIRST_PORT = 17_601;
const FIGURES = ['medianWait', 'p99Wait', 'grantsPerSecond'] as const;

const median = (values: readonly number[]): number =>
  values.toSorted((one, other) => one - other)[values.length >> 1] ?? Number.NaN;

const selfTiming = (recipe: Recipe): Recipe => {
  const isPython = recipe.sources[0].endsWith('.py');
  return {
    ...recipe,
    sources: [...recipe.sources, isPython ? 'timing.py' : 'timing.mjs'],
    edits: { 'from protocol import': 'from timing import', './protocol.mjs': './timing.mjs' },
  };
};

const startRedis = async (port: number, stack: DisposableStack): Promise<string> => {
  const server = spawn(
    'redis-server',
    ['--port', String(port), '--bind', '127.0.0.1', '--save', ''],
    { env },
  );
  stack.defer(() => void server.kill());
  for (let output = ''; !output.includes('Ready to accept');) {
    output += await once(server.stdout, 'data', { signal: AbortSignal.timeout(10_000) });
  }
  return `redis://127.0.0.1:${port}`;
};

const withoutProduct = async ({ worker, library, on }: Row): Promise<LockSpeed> => {
  const { path } = buildWorker(selfTiming(worker), library.version);
  using servers = new DisposableStack();
  const ports = Array.from({ length: on === 'single' ? 1 : 5 }, (_, index) => FIRST_PORT + index);
  const urls = await Promise.all(ports.map((port) => startRedis(port, servers)));
  const variables = { ...env, REDIS_URL: urls[0], REDIS_URLS: urls.join() };
  const output = execFileSync(path, { env: variables, encoding: 'utf8', maxBuffer: 2 ** 26 });
  const { waits, millis } = JSON.parse(output.trim().split('\n').at(-1) ?? '');
  return speedOf({ waits, length: millis });
};

const withProduct = async ({ name, worker, library, on }: Row): Promise<LockSpeed> => {
  const { path } = buildWorker(worker, library.version);
  const options = '--lock mine --ttl 2s --work 1s --trials 1 --infra local --json'.split(' ');
  const { stdout, stderr } = await invoke({
    args: ['compare', ...options, '--on', on, '--', path],
    folder: join(ROOT, '.redlock-chaos', 'bench', 'compare', name),
    signal: interruption.signal,
  });
  const [lock] = stdout === '' ? [] : (JSON.parse(stdout) as Comparison).locks;
  if (!lock) throw new Error(`${name}: ${stderr}`);
  return lock.speed;
};

const measure = async (row: Row, times: number): Promise<void> => {
  const pairs = [];
  for (let pair = 0; pair < times; pair += 1) {
    pairs.push({ alone: await withoutProduct(row), compared: await withProduct(row) });
  }
  for (const figure of FIGURES) {
    const alone = median(pairs.map((pair) => pair.alone[figure]));
    const compared = median(pairs.map((pair) => pair.compared[figure]));
    const ratio = (compared / alone).toFixed(2);
    console.log(
      `${row.name}, ${figure}: ${compared.toFixed(2)} for ${alone.toFixed(2)} (${ratio})`,
    );
  }
};

await exitOnError(
  new Command('npm run bench:compare --')
    .argument('[rows...]', 'rows of bench/libraries in JavaScript or Python, on Redis', ROWS)
    .option('--times <n>', 'how often each is measured', wholeNumber('--times'), 3)
    .action(async (names: string[], { times }: { times: number }) => {
      console.log(`at ${identifyBuild()}`);
      await each(
        choose(readRows(), names, ({ name }) => [name]),
        1,
        (row) => measure(row, times),
      );
    })
    .parseAsync(),
);
