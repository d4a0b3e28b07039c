/**
 * What the search needs to schedule a trial: its name, and which other trials may share its run.
 */

import { createHash } from 'node:crypto';
import type { Shard } from '../model/shard.ts';
import type { Millis } from '../model/time.ts';
import type { Trial } from '../model/trial.ts';

export interface PlannedTrial {
  /** Identifies the trial in its plan. It is also the name of its step in a run's history. */
  readonly name: string;
  readonly trial: Trial;
  /** The lease that it needs, if the usual one is too short. */
  readonly ttl?: Millis;
  /** No other trial shares its run, for example because it changes the servers for good. */
  readonly isAlone?: true;
  /** The name of its series. Undefined if it belongs to none. */
  readonly series?: string;
  /** It must meet servers that nothing has used yet, so its run has no warm-up. */
  readonly isCold?: true;
}

/** The part of the work that one machine does, as in `--shard 2/4`. */
export type ShardPart = Pick<Shard, 'index' | 'total'>;

/** The only part of a command without `--shard`. */
export const WHOLE: ShardPart = { index: 1, total: 1 };

/**
 * Each machine makes its own plan, and those may differ a little. So only the name of a trial
 * decides which machine runs it.
 */
export const isInShard = (trialName: string, { index, total }: ShardPart = WHOLE): boolean =>
  createHash('sha1').update(trialName).digest().readUInt32BE() % total === index - 1;
