/**
 * `results.jsonl`: a line for each `test`, with what produced it. The last line of a subject
 * counts.
 */

import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { dirname } from 'node:path';
import { grouped } from '../../src/model/grouped.ts';
import type { Observation } from './observation.ts';

export interface Method {
  /** The arguments of `test` that all subjects share. */
  readonly options: readonly string[];
  /** The commit of redlock-chaos. */
  readonly build: string;
  readonly date: string;
  readonly cores: number;
  /** How many commands may have run at once. */
  readonly parallel: number;
}

/** When and on what machine a test ran, and how long it took. */
export interface RunConditions extends Pick<Method, 'date' | 'cores'> {
  /** The machine's load average over the last five minutes. */
  readonly load: number | undefined;
  /** Milliseconds. */
  readonly took: number;
}

/** Call it when a test has ended. `start` is the value of `performance.now()` at its start. */
export const conditionsSince = (start: number): RunConditions => ({
  date: new Date().toISOString(),
  cores: availableParallelism(),
  load: loadavg()[1],
  took: Math.round(performance.now() - start),
});

export interface Result extends Method, Observation {
  /** An application, or a bug or library with its version. */
  readonly subject: string;
  /** A digest of the subject's program and arguments. */
  readonly inputs: string;
  /** Milliseconds. */
  readonly took: number;
  readonly exitCode: number;
  /** Why the command gave no result. */
  readonly error?: string;
}

export type FindResult = (subject: string) => Result | undefined;

export const resultsAmong =
  (results: readonly Result[]): FindResult =>
  (subject) =>
    results.findLast((result) => result.subject === subject);

/**
 * The results that a page may show: the newest series that has all of its rows. A *series* is the
 * results of one commit and one set of options. So a measurement that is still incomplete leaves
 * the page as it is, and no table mixes two commits.
 */
export const newestWholeSeries = <Stored extends Method & Pick<Result, 'subject'>>(
  results: readonly Stored[],
  subjects: readonly string[],
): ((subject: string) => Stored | undefined) => {
  const wanted = results.filter(({ subject }) => subjects.includes(subject));
  const allSeries = grouped(wanted.toReversed(), ({ build, options }) => `${build} ${options}`);
  const whole = [...allSeries.values()].find((series) =>
    subjects.every((subject) => series.some((result) => result.subject === subject)),
  );
  return (subject) => whole?.find((result) => result.subject === subject);
};

/** All results in the file, the oldest first. Each benchmark has a type of its own for them. */
export const storedIn = <Stored>(file: string): Stored[] => {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
  return lines.map((line) => JSON.parse(line));
};

export const storeResult = (file: string, result: Pick<Result, 'subject'>): void => {
  mkdirSync(dirname(file), { recursive: true });
  appendFileSync(file, `${JSON.stringify(result)}\n`);
};
