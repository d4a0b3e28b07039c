/** What the benchmarks share: their options, the choice by name, and measurements that are made once. */
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Command as Program } from 'commander';
import { wholeNumber } from '../../src/cli/options.ts';
import { messageOf } from '../../src/model/errors.ts';
import type { Worker } from './build-worker.ts';
import { announcedIn, type Observation, observeHunt, observeRun, observeTest } from './observation.ts';
import { identifyBuild, invoke, ROOT } from './product.ts';
import { type Command, type FindResult, type Result, readResults, storeResult } from './results.ts';
import { serverArguments } from './servers.ts';

export interface SharedFlags {
  readonly for: string;
  readonly sweepOnly?: true;
  readonly parallel: number;
  readonly jobs?: number;
  readonly infra: string;
  readonly again?: true;
  readonly buildOnly?: true;
  readonly pageOnly?: true;
  readonly out?: string;
}

export const programFor = (suite: string, timeLimit: string): Program =>
  new Program(`npm run bench:${suite} --`)
    .argument('[names...]', 'what to measure; default: everything')
    .option('--for <time>', 'how long a test or a hunt lasts at most', timeLimit)
    .option('--parallel <n>', 'commands at once', wholeNumber('--parallel'), 1)
    .option('--jobs <n>', 'runs at once in each command', wholeNumber('--jobs'))
    .option('--infra <where>', 'where the servers run', 'local')
    .option('--again', 'repeat what has been measured with the same options')
    .option('--build-only', 'build the workers, and end')
    .option('--page-only', 'write the page from the stored results, and end')
    .option('--out <folder>', 'keep the results and the page in this folder, and leave the repository unchanged');

/** Prints an error as one line. */
export const exitOnError = (main: Promise<unknown>): Promise<unknown> =>
  main.catch((error: unknown) => {
    console.error(messageOf(error));
    process.exitCode = 1;
  });

/** The items that answer to any of the names, in the order of the names. */
export const choose = <Item>(items: readonly Item[], names: readonly string[], namesOf: (item: Item) => readonly string[]): Item[] => {
  const named = names.flatMap((name) => {
    const matches = items.filter((item) => namesOf(item).includes(name));
    if (matches.length === 0) throw new Error(`${name}: not one of ${[...new Set(items.flatMap(namesOf))].sort().join(', ')}`);
    return matches;
  });
  return [...new Set(names.length === 0 ? items : named)];
};

export const interruption = new AbortController();

/** Works on `parallel` items at once. Ctrl-C aborts `interruption`, ends the work, and keeps what has been measured. */
export const each = async <Item>(items: readonly Item[], parallel: number, work: (item: Item) => Promise<void>): Promise<void> => {
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interruption.abort());
  const queue = items.values();
  const lanes = Array.from({ length: parallel }, async () => {
    for (const item of queue) await work(item);
  });
  const failed = (await Promise.allSettled(lanes)).find((lane) => lane.status === 'rejected');
  if (interruption.signal.aborted) process.exitCode = 130;
  else if (failed) throw failed.reason;
};

export interface Measurement {
  readonly subject: string;
  readonly command: Command;
  readonly on: string;
  readonly worker: Worker;
  /** The words before the worker in its command. */
  readonly launcher?: readonly string[];
  readonly variants: readonly string[];
  /** What the lock promises or needs, such as `--permits 2`. */
  readonly lockOptions?: readonly string[];
  readonly scenarios?: string | undefined;
  /** A test ends once it has announced a bug with one of these causes. */
  readonly until?: readonly string[];
}

export class Benchmark {
  readonly page: string;
  /** Has the results, and the scenario files that the page cites. */
  readonly folder: string;
  readonly #runs: string;
  readonly #flags: SharedFlags;

  constructor(suite: string, flags: SharedFlags) {
    const out = flags.out === undefined ? undefined : resolve(flags.out);
    this.folder = out ? join(out, suite) : join(ROOT, 'bench', suite);
    this.page = join(out ?? join(ROOT, 'docs'), `${suite}.md`);
    this.#runs = out ? this.folder : join(ROOT, '.redlock-chaos', 'bench', suite);
    this.#flags = flags;
  }

  results(): FindResult {
    return readResults(join(this.folder, 'results.jsonl'));
  }

  /** Where the command ran. */
  runFolder({ subject, command }: Pick<Result, 'subject' | 'command'>): string {
    return join(this.#runs, subject, command);
  }

  /** Reuses a stored result with the same options and worker, even from another build. */
  async measure(measurement: Measurement): Promise<Result> {
    const { subject, command, on, worker, variants, lockOptions = [], until = [], launcher = [] } = measurement;
    const { again, parallel } = this.#flags;
    const options = this.#optionsOf(measurement);
    const stored = again ? undefined : this.results()(subject, command);
    const before = stored && [stored.options, stored.on, stored.lockOptions ?? [], stored.worker];
    if (stored && !stored.error && isDeepStrictEqual(before, [options, on, lockOptions, worker.digest])) return stored;
    const [build, start] = [identifyBuild(), performance.now()];
    const hasSeenEnough = (progress: string) => announcedIn(progress).some(({ cause }) => until.includes(cause));
    const printed = await invoke({
      args: [command, ...options, ...serverArguments(on), ...lockOptions, '--json', '--', ...launcher, worker.path, ...variants],
      folder: this.runFolder(measurement),
      hasSeenEnough,
      signal: interruption.signal,
    });
    const took = Math.round(performance.now() - start);
    const method = { options, on, worker: worker.digest, build, date: new Date().toISOString(), cores: availableParallelism(), parallel };
    const result: Result = { subject, command, ...method, lockOptions, took, ...observe(command, printed, hasSeenEnough(printed.stderr)) };
    storeResult(join(this.folder, 'results.jsonl'), result);
    const causes = [...new Set(result.finds.map(({ cause }) => cause))].join(', ') || 'no find';
    console.log(`${subject}, ${command}, ${Math.round(took / 1000)} s: ${result.error === undefined ? causes : `ERROR ${result.error}`}`);
    return result;
  }

  #optionsOf({ command, scenarios }: Measurement): string[] {
    const { for: time, sweepOnly, infra, jobs } = this.#flags;
    const own = {
      test: ['--for', time],
      hunt: ['--for', time, ...(sweepOnly ? ['--only', 'single'] : [])],
      run: scenarios === undefined ? [] : [scenarios],
    }[command];
    return [...own, '--seed', '1', '--infra', infra, ...(jobs === undefined ? [] : ['--jobs', String(jobs)])];
  }
}

const observe = (
  command: Command,
  { stdout, stderr }: { stdout: string; stderr: string },
  wasStopped: boolean,
): Observation & Pick<Result, 'error'> => {
  if (stdout === '') return { finds: [], error: stderr.trim().split('\n').slice(-3).join(' ') };
  try {
    return { test: observeTest, run: observeRun, hunt: observeHunt }[command](JSON.parse(stdout), stderr, wasStopped);
  } catch (error) {
    return { finds: [], error: messageOf(error) };
  }
};
