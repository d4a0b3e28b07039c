/** Measures what a lock's nightly job costs, and whether it gives the same answer. See README.md. */
import { execFileSync, spawn } from 'node:child_process';
import { globSync } from 'node:fs';
import { cpus } from 'node:os';
import { join, parse, resolve } from 'node:path';
import { Command } from 'commander';
import { EXIT } from '../../src/model/errors.ts';
import { wholeNumber } from '../../src/model/options/parsers.ts';
import type { JsonDocument } from '../../src/report/formats/json.ts';
import { choose, each, exitOnError, interruption } from '../harness/benchmark.ts';
import { identifyBuild, invoke, ROOT } from '../harness/product.ts';
import { PROJECTS, type ProjectName, setUp } from './projects.ts';

const BUSY_LOOPS = 4;
/** The command of docs/guides/ci.md, without its seed. */
const JOB = ['test', '--for', '20m'];

interface Flags {
  readonly earlier?: string;
  readonly times?: number;
  readonly parallel: number;
}

/** Of the whole machine, since a sum over our children would miss every program that was killed. */
const processorSeconds = (): number =>
  cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0) /
  1_000;

/** Each loop has its own session, like an instance, so that Linux gives it as much time. */
const busyLoops = (): Disposable => {
  const loops = Array.from({ length: BUSY_LOOPS }, () =>
    spawn('sh', ['-c', `while kill -0 ${process.pid}; do :; done`], {
      detached: true,
      stdio: 'ignore',
    }),
  );
  return {
    [Symbol.dispose]: () => {
      for (const loop of loops) loop.kill();
    },
  };
};

class Project {
  readonly name: ProjectName;
  readonly #folder: string;

  constructor(name: ProjectName) {
    this.name = name;
    this.#folder = setUp(name);
  }

  #invoke(label: string, args: readonly string[], cli?: string) {
    const folder = join(ROOT, '.redlock-chaos', 'bench', 'nights', this.name, label);
    return invoke({ args, folder, cwd: this.#folder, cli, signal: interruption.signal });
  }

  async test(label: string, words: readonly string[], seed: number, cli?: string) {
    const began = { at: performance.now(), processor: processorSeconds() };
    const args = [...words, '--seed', String(seed), '--infra', 'local', '--json'];
    const { stdout, stderr, exitCode } = await this.#invoke(label, args, cli);
    const seconds = (performance.now() - began.at) / 1_000;
    const processor = processorSeconds() - began.processor;
    if (stdout === '') throw new Error(`${this.name}: ${stderr}`);
    const { answer }: JsonDocument = JSON.parse(stdout);
    const problems = answer.problems
      .filter(({ state }) => state === 'fails' || state === 'open')
      .map(({ id }) => id)
      .sort();
    console.log(
      `${this.name}, ${label}: exit code ${exitCode} after ${seconds.toFixed(0)} s. ${problems.join(', ')}`,
    );
    return { exitCode, seconds, processor, problems };
  }

  /** Applies the patch until the result is disposed of. */
  patched(file: string): Disposable {
    const patch = (...words: string[]) =>
      void execFileSync('patch', ['-p1', '--input', file, ...words], { cwd: this.#folder });
    patch();
    return { [Symbol.dispose]: () => patch('--reverse') };
  }

  /** Tests the project, and accepts all its problems. */
  async firstNight(): Promise<void> {
    if ((await this.test('first', JOB, 1)).exitCode === 0) return;
    const { exitCode, stderr } = await this.#invoke('accept', [
      'accept',
      'all',
      '--reason',
      'known',
    ]);
    if (exitCode !== 0) throw new Error(`${this.name}: ${stderr}`);
  }
}

const measureCost = async (projects: readonly Project[], { earlier }: Flags): Promise<boolean> => {
  if (earlier === undefined) throw new Error('cost needs --earlier');
  let findsAsMuch = true;
  await each(projects, 1, async (project) => {
    const before = await project.test('earlier', JOB, 1, resolve(earlier));
    const now = await project.test('now', JOB, 1);
    const compare = (figure: 'seconds' | 'processor'): string =>
      `${now[figure].toFixed(0)} s for ${before[figure].toFixed(0)} s (${(now[figure] / before[figure]).toFixed(2)})`;
    console.log(`${project.name}: time ${compare('seconds')}, processor ${compare('processor')}`);
    const missed = before.problems.filter(
      (id) => !id.startsWith('unanswered') && !now.problems.includes(id),
    );
    if (missed.length === 0) return;
    console.log(`${project.name}: only the earlier build finds ${missed.join(', ')}`);
    findsAsMuch = false;
  });
  return findsAsMuch;
};

/** Plays each seed for each project, the second half of the seeds beside busy loops. */
const repeat = async (
  projects: readonly Project[],
  seeds: readonly number[],
  { parallel }: Flags,
  play: (project: Project, seed: number, label: string) => Promise<void>,
): Promise<void> => {
  const half = Math.ceil(seeds.length / 2);
  const playAll = (some: readonly number[], machine: string) =>
    each(projects, parallel, async (project) => {
      for (const seed of some) await play(project, seed, `${machine}-${seed}`);
    });
  await playAll(seeds.slice(0, half), 'calm');
  using _ = busyLoops();
  await playAll(seeds.slice(half), 'busy');
};

const numbersFrom = (first: number, length: number): number[] =>
  Array.from({ length }, (_, index) => first + index);

const measureNights = async (projects: readonly Project[], flags: Flags): Promise<boolean> => {
  await each(projects, flags.parallel, (project) => project.firstNight());
  const exitCodes: number[] = [];
  await repeat(projects, numbersFrom(2, flags.times ?? 6), flags, async (project, seed, label) => {
    exitCodes.push((await project.test(label, JOB, seed)).exitCode);
  });
  const green = exitCodes.filter((code) => code === 0).length;
  console.log(`${green} of ${exitCodes.length} nights are green`);
  return green === exitCodes.length;
};

const measureFailovers = async (projects: readonly Project[], flags: Flags): Promise<boolean> => {
  const answers = new Set<string>();
  await repeat(projects, numbersFrom(1, flags.times ?? 20), flags, async (project, seed, label) => {
    const words = ['run', '--scenario', 'failover'];
    const { exitCode, problems } = await project.test(`failover-${label}`, words, seed);
    answers.add([project.name, exitCode, problems].join());
  });
  console.log(`different answers: ${answers.size}, projects: ${projects.length}`);
  return answers.size === projects.length;
};

const measureRegressions = async (projects: readonly Project[], flags: Flags): Promise<boolean> => {
  const isRed: boolean[] = [];
  await each(projects, flags.parallel, async (project) => {
    const patches = globSync(join(import.meta.dirname, 'regressions', project.name, '*.patch'));
    if (patches.length > 0) await project.firstNight();
    for (const file of patches) {
      using _ = project.patched(file);
      const { exitCode } = await project.test(parse(file).name, JOB, 2);
      isRed.push(exitCode === EXIT.violated || exitCode === EXIT.unavailable);
    }
  });
  console.log(`${isRed.filter(Boolean).length} of ${isRed.length} regressions fail the test`);
  return isRed.every(Boolean);
};

const MEASUREMENTS = {
  cost: measureCost,
  nights: measureNights,
  failovers: measureFailovers,
  regressions: measureRegressions,
};

const program = new Command('npm run bench:nights --');
await exitOnError(
  program
    .addArgument(program.createArgument('<measurement>').choices(Object.keys(MEASUREMENTS)))
    .argument('[projects...]', 'default: all')
    .option('--earlier <cli>', 'for cost: the redlock-chaos.js of the build to compare with')
    .option('--times <n>', 'how many further nights, or failovers', wholeNumber('--times'))
    .option('--parallel <n>', 'projects at once, except in cost', wholeNumber('--parallel'), 1)
    .action(async (measurement: keyof typeof MEASUREMENTS, names: string[], flags: Flags) => {
      console.log(`at ${identifyBuild()}`);
      const projects = choose(PROJECTS, names, (name) => [name]).map((name) => new Project(name));
      if (!(await MEASUREMENTS[measurement](projects, flags))) process.exitCode ??= 1;
    })
    .parseAsync(),
);
