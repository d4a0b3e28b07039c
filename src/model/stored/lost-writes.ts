/** What the trial `lost-write` stores in a history. */

import { z } from 'zod';
import type { FollowUp } from '../app-request.ts';
import { WITNESS_NAMES } from '../witness.ts';
import { count, millis, nanos, type Stored, texts, unchecked } from './stored.ts';

/**
 * What the forgotten writes have done to the data.
 * - `missing`: confirmed work is not there, such as a job that never runs.
 * - `late`: the same, but a row of the request is stored, from which the work may yet be done.
 * - `repeated`: the follow-up has made a write or a call again that should be made once.
 * - `number`: the follow-up has got the same number as the first request.
 */
export const LOST_WRITE_HARMS = ['missing', 'late', 'repeated', 'number'] as const;
export type LostWriteHarm = (typeof LOST_WRITE_HARMS)[number];

/** What shows that a trial could have failed. `query` is the id of the query that shows it best. */
export interface LossWitness extends Stored<typeof lossWitness> {}
const lossWitness = z.object({ kind: z.enum(WITNESS_NAMES), query: count.exactOptional() });

/** What such a trial has seen. */
export interface LostWrites extends Stored<typeof lostWrites> {}
export const lostWrites = z.object({
  /** The ids of the writes that the old primary has confirmed while the replication was cut. */
  writes: z.array(count),
  /** The one among them whose loss alone does the harm, if that is known. */
  deciding: count.exactOptional(),
  /** The first request was accepted. */
  isConfirmed: unchecked<boolean>(),
  promotedAt: nanos,
  /** Absent if the data is right, or is wrong in another way. */
  harm: z.enum(LOST_WRITE_HARMS).exactOptional(),
  /** The tables that have this harm, if they are known. */
  tables: texts.exactOptional(),
  followUp: unchecked<FollowUp>().exactOptional(),
  /** How long the test has waited for the missing work. */
  waited: millis.exactOptional(),
  /** When the try of the follow-up began that was judged. The test has undone any earlier one. */
  followedUpAt: nanos.exactOptional(),
  /** Without one, correct data proves nothing. */
  witness: lossWitness.exactOptional(),
});
