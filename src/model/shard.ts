/**
 * One part of a command that `--shard` splits over several machines, and a description of the whole
 * command.
 */

export interface SharedRun {
  readonly scenario: string;
  readonly lock: string;
  readonly trial?: number;
  /** The part that makes it, from 1. */
  readonly shard: number;
}

export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly total: number;
  /**
   * Options that decide how runs come out, as they were typed: parts of one command have the same.
   */
  readonly options: Readonly<Record<string, string>>;
  /** All runs of the command, in order, so that `merge` can name the missing ones. */
  readonly runs: readonly SharedRun[];
}
