/** A report is a function from the runs of one command to a text. */
import type { Asked } from '../model/question.ts';
import type { Shard } from '../model/shard.ts';
import type { TestFacts } from '../model/test-facts.ts';
import type { RunResult } from '../model/verdict.ts';
import type { TerminalOptions } from './text/style.ts';

export interface SkippedRun {
  readonly scenario: string;
  readonly lock: string;
  readonly reason: string;
  /** The reason without the scenario's name. */
  readonly inShort?: string;
  /** What would let it run. */
  readonly hint?: string;
  /** The question of its first story that asks one. */
  readonly asked?: Asked;
}

/** The runs of one command. */
export interface Runs {
  /** The version of redlock-chaos. */
  readonly version: string;
  readonly runs: readonly RunResult[];
  readonly skipped: readonly SkippedRun[];
  /** Why the command could not make all runs. */
  readonly failure?: string;
  /** Present if this is one part of a sharded command. */
  readonly shard?: Shard;
  /** `--last-failed`: only the failures of an earlier command were run. */
  readonly isRepeat?: true;
  /** Present if the command was `test`. */
  readonly test?: TestFacts;
}

export interface Reported extends Runs {
  /** The bytes of a run's `history.jsonl`. Empty if the file was removed. */
  readonly historyOf: (run: RunResult) => AsyncIterable<Uint8Array>;
  /** What the terminal or file can show, and the folder that paths are relative to. */
  readonly display: TerminalOptions & { readonly cwd: string; readonly verbose?: boolean };
}

/** A long report comes in pieces, so that it need not fit into memory. */
export type Report = (reported: Reported) => string | Promise<string> | AsyncIterable<string>;
