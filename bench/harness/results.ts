/** `results.jsonl`: a line for each measurement, with what produced it. The last line of a subject and command counts. */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Observation } from './observation.ts';

export type Command = 'test' | 'run' | 'hunt';

export interface Result extends Observation {
  /** A bug or a row, with the library's version. */
  readonly subject: string;
  readonly command: Command;
  /** The arguments between the command and the servers. */
  readonly options: readonly string[];
  readonly on: string;
  /** The arguments after the servers. */
  readonly lockOptions?: readonly string[];
  /** The digest of the worker. */
  readonly worker: string;
  /** The commit of redlock-chaos. */
  readonly build: string;
  readonly date: string;
  readonly cores: number;
  /** How many commands may have run at once. */
  readonly parallel: number;
  /** Milliseconds. */
  readonly took: number;
  /** Why the command gave no result. */
  readonly error?: string;
}

export type FindResult = (subject: string, command: Command) => Result | undefined;

export const readResults = (file: string): FindResult => {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
  const results: Result[] = lines.map((line) => JSON.parse(line));
  return (subject, command) => results.findLast((result) => result.subject === subject && result.command === command);
};

export const storeResult = (file: string, result: Result): void => {
  mkdirSync(dirname(file), { recursive: true });
  appendFileSync(file, `${JSON.stringify(result)}\n`);
};
