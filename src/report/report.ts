/**
 * The interface between commands and report formats. A `Report` is a function that turns the runs
 * of one command into text. The built-in formats implement it, and so does a user's module in
 * `--report ./mine.mjs`.
 */
import type { Baseline } from '../model/problem.ts';
import type { Asked } from '../model/question.ts';
import type { Shard } from '../model/shard.ts';
import type { TestFacts } from '../model/stored/test-facts.ts';
import type { RunResult } from '../model/verdict.ts';
import type { TerminalOptions } from './text/style.ts';

/**
 * The version of stored results: of a JSON report, `last.json` and `result.json`. It grows when a
 * field is removed or changes its meaning, and not when one is added.
 */
export const DOCUMENT_VERSION = 2;

/** A scenario that was not run on a lock, for example because it needs other servers. */
export interface SkippedRun {
  readonly scenario: string;
  readonly lock: string;
  readonly reason: string;
  /** The reason without the scenario's name. */
  readonly inShort?: string;
  /** What would let it run. */
  readonly hint?: string;
  /** The situation that the scenario would have tested, such as a paused holder. */
  readonly asked?: Asked;
  /** It was ended during a stall through a known bug, which no pass of another scenario may hide. */
  readonly hasStalled?: true;
}

/** The runs of one command. */
export interface Runs {
  /** The version of redlock-chaos. */
  readonly version: string;
  readonly runs: readonly RunResult[];
  readonly skipped: readonly SkippedRun[];
  /** Why the command could not make all runs. */
  readonly failure?: string;
  /** The exit code of that failure, such as 130 after Ctrl-C. Default: 4. */
  readonly failureCode?: number;
  /** Present if this is one part of a sharded command. */
  readonly shard?: Shard;
  /** `--last-failed`: only the failures of an earlier command were run. */
  readonly isRepeat?: true;
  /** `--replay`: the problems keep the numbers that they have in the last answer. */
  readonly isReplay?: true;
  /** The limits of `--threshold` that no run could measure. */
  readonly unmeasured?: readonly string[];
  /** The problems that the user has accepted. */
  readonly baseline?: Baseline;
  /** The entries with which the answer was first given. Its problems keep those numbers. */
  readonly numberedWith?: Baseline['entries'];
  /** Names the answer in the `accept` command that it prints. Absent if it is not stored. */
  readonly answerId?: string;
  /** The scenarios that a correct lock of this kind fails only in some runs. */
  readonly occasional?: readonly string[];
  /** Present if the command was `test`. */
  readonly test?: TestFacts;
}

export type CommandRuns = Omit<Runs, 'version'>;

/** What a report function receives. */
export interface Reported extends Runs {
  /** The bytes of a run's `history.jsonl`. Empty if the file was removed. */
  readonly historyOf: (run: RunResult) => AsyncIterable<Uint8Array>;
  /** What the terminal or file can show, and the folder that paths are relative to. */
  readonly display: TerminalOptions & {
    readonly cwd: string;
    readonly verbose?: boolean;
    /** The root of the repository, if CI names it. */
    readonly repository?: string | undefined;
  };
}

/** A long report may yield its text in chunks, so that it need not fit into memory. */
export type Report = (reported: Reported) => string | Promise<string> | AsyncIterable<string>;
