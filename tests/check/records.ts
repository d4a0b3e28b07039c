/**
 * What a check leaves for the next one: the duration of each job, and the jobs that have not
 * passed.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Millis } from '../../src/model/time.ts';
import { type Job, titleOf } from './jobs.ts';
import type { Outcome } from './outcome.ts';
import type { CommandResult } from './run-command.ts';

const read = <T>(path: string, fallback: T): T =>
  existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : fallback;
const write = (path: string, value: unknown): void =>
  writeFileSync(path, `${JSON.stringify(value, undefined, 2)}\n`);

const seconds = (millis: number): number => Math.round(millis / 100) / 10;

/** Thousands of quicker tests would bury the ones that are worth a look. */
const SLOW_TEST: Millis = 1_000;

/** In seconds. */
interface Duration {
  readonly wall: number;
  readonly cpu: number;
  /** The wall time of each slow test, by its name. */
  readonly tests: Readonly<Record<string, number>>;
}

/** The latest duration of each job. */
export class Durations {
  readonly #path: string;
  readonly #all: Record<string, Duration>;

  constructor(folder: string) {
    this.#path = join(folder, 'durations.json');
    this.#all = read(this.#path, {});
  }

  wallOf(job: Job): number | undefined {
    return this.#all[titleOf(job)]?.wall;
  }

  store(job: Job, { wall, cpu }: CommandResult, outcomes: readonly Outcome[] = []): void {
    // A rerun of some tests says nothing about their file.
    if ('tests' in job) return;
    const slow = outcomes.filter(({ took }) => took >= SLOW_TEST);
    const tests = Object.fromEntries(slow.map(({ test, took }) => [test, seconds(took)]));
    this.#all[titleOf(job)] = { wall: seconds(wall), cpu: seconds(cpu), tests };
    write(this.#path, this.#all);
  }
}

/** For `--failed`. Saved after each job, so that an interrupted check can be resumed. */
export class Unfinished {
  readonly #path: string;
  readonly #jobs: Map<Job, Job>;

  static of(folder: string): Job[] | undefined {
    return read<Job[] | undefined>(join(folder, 'unfinished.json'), undefined);
  }

  constructor(folder: string, jobs: readonly Job[]) {
    this.#path = join(folder, 'unfinished.json');
    this.#jobs = new Map(jobs.map((job) => [job, job]));
    this.#save();
  }

  /** `rest`: what remains of the job, or undefined if it has passed. */
  update(job: Job, rest: Job | undefined): void {
    if (rest) this.#jobs.set(job, rest);
    else this.#jobs.delete(job);
    this.#save();
  }

  #save(): void {
    write(this.#path, [...this.#jobs.values()]);
  }
}
