/**
 * Describes one part of a command that `--shard` splits over several machines. Each part stores
 * this with its results, so that the `merge` command can check that the parts belong together, and
 * that none is missing.
 */

import { flagOf } from './options/table.ts';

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
   * The options that affect the results, as they were typed or as digests. All shards of one
   * command must have the same.
   */
  readonly options: Readonly<Record<string, string>>;
  /** All runs of the command, in order, so that `merge` can name the missing ones. */
  readonly runs: readonly SharedRun[];
}

/** The prefix of a value in `options` that is only a hash. */
export const DIGEST = 'sha256:';

/** Names the first option in which a shard differs from the others. Undefined if they agree. */
export const optionDifference = (
  own: Shard['options'],
  others: Shard['options'],
): string | undefined => {
  const name = Object.keys({ ...own, ...others }).find((key) => own[key] !== others[key]);
  if (name === undefined) return undefined;
  const values = [own, others].map((options) => options[name] ?? 'not given');
  return values.some((value) => value.startsWith(DIGEST))
    ? `its ${flagOf(name)} differs from that of the others`
    : `its ${flagOf(name)} is ${values[0]}, and that of the others ${values[1]}`;
};
