/**
 * The lines that the test of an application's data writes into a history. Some of the stored fields
 * named `request` are about queries.
 */

import { z } from 'zod';
import type { Pair, Side } from '../app-request.ts';
import { DATA_FAULT_NAMES } from '../data.ts';
import { callProfileSchema } from './call-profile.ts';
import { raceCauseSchema } from './data-trial.ts';
import { difference } from './difference.ts';
import { interruption, leaderChange } from './interrupted-writes.ts';
import { lostWrites } from './lost-writes.ts';
import {
  addedLater,
  checkedBy,
  count,
  millis,
  nanos,
  type Stored,
  texts,
  unchecked,
} from './stored.ts';

/** An instance begins or ends a call. */
const callLine = z.object({
  type: z.literal('call'),
  step: z.string(),
  copy: z.string(),
  state: z.enum(['begins', 'ends']),
  /** The name of its `--request`. Absent if there is only one `--load`. */
  request: z.string().exactOptional(),
});

/**
 * How the rival was seen to be kept out.
 * - `blocked`: the database said that its statement was waiting for a lock.
 * - `refused`: it repeated a query or gave up, after a reply that a usual call does not get.
 * - `silent`: it sent nothing for much longer than a usual call does, and used no processor.
 */
export const KEPT_OUT = ['blocked', 'refused', 'silent'] as const;
export type KeptOut = (typeof KEPT_OUT)[number];

/** What became of a job after a fault had hit its worker. It is empty if the job left no trace. */
export interface JobFate extends Stored<typeof jobFate> {}
const jobFate = z.object({
  /** A worker acknowledged it this long after the query was held back. */
  doneAfter: millis.exactOptional(),
  /** No worker acknowledged it in time, and these keys, tables or servers may still have it. */
  storedIn: texts.exactOptional(),
});

/** Written when both calls of a trial have ended. */
export interface RaceLine extends Stored<typeof raceLine> {}
const raceLine = z.object({
  type: z.literal('race'),
  step: z.string(),
  fault: z.enum(DATA_FAULT_NAMES),
  /** The `id` of the held query. Absent if the calls simply began at once. */
  request: count.exactOptional(),
  /** That statement had run, and only its commit was held back. */
  beforeCommit: unchecked<true>().exactOptional(),
  /** That query had arrived, and only its reply was held back. */
  beforeReply: unchecked<true>().exactOptional(),
  /** The instance that made the first call. */
  first: addedLater(z.string()),
  /** If `first` is a worker, this is the web instance that got the first call. */
  home: z.string().exactOptional(),
  rival: z.string(),
  /** Present if the trial has waited for the job of the first call, and had no rival. */
  job: jobFate.exactOptional(),
  /** When the first call began, and when its query was let go. */
  from: nanos,
  releasedAt: nanos,
  /** The server at which the rival's first try stopped. Absent if nothing kept it out. */
  barrier: z.string().exactOptional(),
  /** How the rival was kept out. Absent if nothing shows that it was. */
  keptOut: z.enum(KEPT_OUT).exactOptional(),
  /**
   * The rival's first try looked like an ordinary second call, which finds that the work is already
   * done.
   */
  foundDone: unchecked<true>().exactOptional(),
  /** Both calls went to one instance, and the rival's was over before the held query was let go. */
  hasRivalEnded: unchecked<true>().exactOptional(),
  /** The rival got past the barrier while the query was held, after this time. */
  enteredAfter: millis.exactOptional(),
  /** The `id` of the rival's query that was held back too, and when it was let go. */
  rivalHeld: z.object({ request: count, releasedAt: nanos }).exactOptional(),
  /** As in the trial. */
  pair: checkedBy<Pair>(z.array(count)).exactOptional(),
  heldSide: unchecked<Side>().exactOptional(),
  /** The names of the first call's `--request` and of the rival's. Absent with one `--load`. */
  names: checkedBy<readonly [string, string]>(texts).exactOptional(),
  /** Present in a trial `lost-write`, whose rival is the follow-up of its request. */
  lostWrites: lostWrites.exactOptional(),
  /** Present in a trial `interrupted-write`, whose rival is the follow-up of its request, if any. */
  interruption: interruption.exactOptional(),
  /** Present in a trial `failover` that has taken its lock from a background loop. */
  leaderChange: leaderChange.exactOptional(),
  /** The first call has made all its writes. */
  isComplete: unchecked<boolean>(),
  cause: addedLater(z.union([raceCauseSchema, z.literal('unknown')])),
});

/**
 * What an invariant is checked after:
 * - `setup`: the command of `--setup`.
 * - `turns`: calls that were made one after the other.
 * - `trial`: a trial.
 * - `control`: calls without a race, such as those of a failed trial, repeated one after the other.
 * - `run`: a scenario of the lock.
 */
export const VERIFY_MOMENTS = ['setup', 'turns', 'trial', 'control', 'run'] as const;

export const VERIFY_RESULTS = ['holds', 'broken', 'error'] as const;

/** What one check of an invariant gave. The result `error` means that the check could not run. */
export interface InvariantReading extends Stored<typeof invariantReading> {}
const invariantReading = z.object({ result: z.enum(VERIFY_RESULTS), output: z.string() });

/**
 * A call that has taken effect more often in a trial than it does when the same requests run one
 * after the other, in any order.
 */
export interface RepeatedCall extends Stored<typeof repeatedCall> {}
const repeatedCall = z.object({
  route: z.string(),
  /** Each time that it took effect: who had made it, and when it arrived. */
  effects: z.array(z.object({ copy: z.string(), at: nanos })),
  /** Each of those calls had an idempotency key, and no two had the same. */
  hasChangingKey: unchecked<true>().exactOptional(),
});

/**
 * The last answer of one invariant, as it was seen. An invariant may be false in the middle of the
 * application's work. The optional fields are the evidence from which the judge decides that.
 */
export interface VerifyLine extends Stored<typeof verifyLine> {}
const verifyLine = invariantReading.extend({
  type: z.literal('verify'),
  step: z.string(),
  after: z.enum(VERIFY_MOMENTS),
  invariant: z.string(),
  /**
   * The invariant failed while a self-driven application was working. These are its later answers,
   * each taken while the test held the application between two rounds of its loop.
   */
  betweenRounds: z.array(invariantReading).exactOptional(),
  /** These instances were at work during the check, and did not come to rest within `--settle`. */
  atWork: texts.exactOptional(),
  /** What the serial check has found. Its `invariant` is `SERIAL_CHECK`. */
  difference: difference.exactOptional(),
  /** The serial check has failed because of this call to the work address. */
  repeat: repeatedCall.exactOptional(),
  /** The result holds, but deserves this warning, which `output` explains. */
  warning: z
    .object({
      id: z.string(),
      alias: z.string().exactOptional(),
      title: z.string(),
      /** What has happened to confirmed work, if anything. */
      harm: z.enum(['lost', 'not-done']).exactOptional(),
      /** The query that has failed, if the warning is about one. */
      query: count.exactOptional(),
    })
    .exactOptional(),
});

/** What the first run has learned. Later runs repeat it, so that each can be judged alone. */
const profileLine = z.object({ type: z.literal('call-profile'), profile: callProfileSchema });

export type DataLine = Stored<(typeof dataLines)[number]>;
export const dataLines = [callLine, raceLine, verifyLine, profileLine];
