/**
 * Describes one part of a command that `--shard` splits over several machines. Each part stores
 * this with its results, so that the `merge` command can check that the parts belong together, and
 * that none is missing.
 */

/** One run of the whole command. */
export interface SharedRun {
  readonly scenario: string;
  readonly lock: string;
  /** The number of the repetition, with `--trials`. */
  readonly trial?: number;
  /** The number of the shard that executes this run, from 1. */
  readonly shard: number;
}

export interface Shard {
  /** The number of this shard, from 1. */
  readonly index: number;
  readonly total: number;
  /**
   * The options that affect the results, as they were typed. All shards of one command must have
   * the same.
   */
  readonly options: Readonly<Record<string, string>>;
  /** All runs of the command, in order, so that `merge` can name the missing ones. */
  readonly runs: readonly SharedRun[];
}
