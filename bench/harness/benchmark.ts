/**
 * What the benchmarks share: their options, the choice by name, and measurements that are made
 * once.
 */
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Command as Program } from 'commander';
import { messageOf } from '../../src/model/errors.ts';
import { wholeNumber } from '../../src/model/options/parsers.ts';
import { digestOf } from './build-worker.ts';
import { announcedIn, type Observation, observeTest } from './observation.ts';
import { identifyBuild, invoke, isSameBuild, ROOT } from './product.ts';
import { type Result, resultsAmong, storedIn, storeResult } from './results.ts';

export interface SharedFlags {
  readonly for: string;
  readonly parallel: number;
  readonly jobs?: number;
  readonly infra: string;
  readonly again?: true;
  readonly buildOnly?: true;
  readonly pageOnly?: true;
  readonly out?: string;
}

/**
 * Without arguments, the command measures its page.
 * @param timeLimit the value of `--for` with which that takes at most 90 minutes on two cores
 */
export const programFor = (suite: string, timeLimit: string): Program =>
  new Program(`npm run bench:${suite} --`)
    .argument('[names...]', 'what to measure; default: the rows of the page')
    .option('--for <time>', 'how long a test lasts at most', timeLimit)
    .option('--parallel <n>', 'commands at once', wholeNumber('--parallel'), 2)
    .option('--jobs <n>', 'runs at once in each command', wholeNumber('--jobs'))
    .option('--infra <where>', 'where the servers run', 'local')
    .option('--again', 'repeat what this build has measured with the same options')
    .option('--build-only', 'build the workers, and end')
    .option('--page-only', 'write the page from the stored results, and end')
    .option(
      '--out <folder>',
      'keep the results and the page in this folder, and leave the repository unchanged',
    );

/** Prints an error as one line. */
export const exitOnError = (main: Promise<unknown>): Promise<unknown> =>
  main.catch((error: unknown) => {
    console.error(messageOf(error));
    process.exitCode = 1;
  });

/** The items that answer to any of the names, in the order of the names. */
export const choose = <Item>(
  items: readonly Item[],
  names: readonly string[],
  namesOf: (item: Item) => readonly string[],
): Item[] => {
  const named = names.flatMap((name) => {
    const matches = items.filter((item) => namesOf(item).includes(name));
    if (matches.length === 0) {
      throw new Error(
        `${name}: not one of ${[...new Set(items.flatMap(namesOf))].sort().join(', ')}`,
      );
    }
    return matches;
  });
  return [...new Set(names.length === 0 ? items : named)];
};

export const interruption = new AbortController();

/**
 * Works on `parallel` items at once. Ctrl-C aborts `interruption`, ends the work, and keeps what
 * has been measured.
 */
export const each = async <Item>(
  items: readonly Item[],
  parallel: number,
  work: (item: Item) => Promise<void>,
): Promise<void> => {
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
  /** Its servers, its own options, and its program after `--`. */
  readonly args: readonly string[];
  /** Changes with the program's sources and packages. */
  readonly digest: string;
  /** Where the program must run. */
  readonly cwd?: string;
  /** The test ends once it has announced a bug with one of these causes. */
  readonly until?: readonly string[];
}

export class Benchmark {
  readonly #file: string;
  readonly #runs: string;
  readonly #flags: SharedFlags;

  constructor(suite: string, flags: SharedFlags) {
    this.#file = resolve(flags.out ?? join(ROOT, 'bench'), suite, 'results.jsonl');
    this.#runs = resolve(flags.out ?? join(ROOT, '.redlock-chaos', 'bench'), suite);
    this.#flags = flags;
  }

  /** All stored results, the oldest first. */
  results(): Result[] {
    return storedIn(this.#file);
  }

  /**
   * Reuses a stored result of the same build, options and inputs. So a command that was interrupted
   * goes on where it stopped, and one that has ended leaves all its results at one commit.
   */
  async measure({ subject, args, digest, cwd, until = [] }: Measurement): Promise<Result> {
    const { again, parallel, for: time, infra, jobs } = this.#flags;
    const options = [
      '--for',
      time,
      '--seed',
      '1',
      '--infra',
      infra,
      ...(jobs === undefined ? [] : ['--jobs', String(jobs)]),
    ];
    const inputs = digestOf([args, digest]);
    const build = identifyBuild();
    const stored = again ? undefined : resultsAmong(this.results())(subject);
    if (
      stored &&
      !stored.error &&
      isSameBuild(stored.build, build) &&
      isDeepStrictEqual([stored.options, stored.inputs], [options, inputs])
    ) {
      return stored;
    }
    const start = performance.now();
    const folder = join(this.#runs, subject);
    const hasSeenEnough = (progress: string) =>
      announcedIn(progress).some(({ cause }) => until.includes(cause));
    const { stdout, stderr, exitCode } = await invoke({
      args: ['test', ...options, '--json', ...args],
      folder,
      cwd: cwd ?? folder,
      hasSeenEnough,
      signal: interruption.signal,
    });
    const took = Math.round(performance.now() - start);
    const method = {
      options,
      build,
      date: new Date().toISOString(),
      cores: availableParallelism(),
      parallel,
    };
    const result: Result = {
      subject,
      ...method,
      inputs,
      took,
      exitCode,
      ...observe(stdout, stderr, hasSeenEnough(stderr)),
    };
    storeResult(this.#file, result);
    const causes = [...new Set(result.finds.map(({ cause }) => cause))].join(', ') || 'no find';
    console.log(
      `${subject}, ${Math.round(took / 1000)} s: ${result.error === undefined ? causes : `ERROR ${result.error}`}`,
    );
    return result;
  }
}

const observe = (
  stdout: string,
  stderr: string,
  wasStopped: boolean,
): Observation & Pick<Result, 'error'> => {
  if (stdout === '') return { finds: [], error: stderr.trim().split('\n').slice(-3).join(' ') };
  try {
    return observeTest(JSON.parse(stdout), stderr, wasStopped);
  } catch (error) {
    return { finds: [], error: messageOf(error) };
  }
};
