/**
 * The tally counts what a hunt has done so far. It is stored after every change, so that
 * `hunt --resume` can go on from there, and the final summary is made from it.
 */

import { z } from 'zod';
import type { RunResult } from '../../../model/verdict.ts';
import { huntCauseOf } from './cause.ts';
import { type NearestCall, nearerOf } from './nearest-call.ts';
import { combinationsIn, type DrawnSchedule } from './schedule.ts';

const count = z.number().int().nonnegative().default(0);
const scheduleNumbers = z.array(z.number().int().nonnegative()).default([]);

/** How many trials were planned, how many have an answer, and the milliseconds spent on them. */
const stageSchema = z.object({ trials: count, tried: count, took: count });

const sweepSchema = z.object({
  /** How many queries the lock sends, in all its phases. */
  requests: count,
  /** How many further queries it sends, which get no faults. */
  leftOut: z.exactOptional(z.number().int().positive()),
  /** The first stage of the sweep: one fault at one query. */
  single: stageSchema,
  /** The second stage: pairs of faults, long waits, and faults of the servers. */
  further: stageSchema,
  /** The names of the trials that were judged, or that do not fit their query. */
  done: z.array(z.string()).default([]),
  /** The slowest recovery of a lock that missed a deadline and then came back. */
  slowest: z.exactOptional(z.object({ millis: z.number(), text: z.string() })),
  /** The bugs that were reported. */
  found: z.array(z.string()).default([]),
});

export type SweepTally = Readonly<z.output<typeof sweepSchema>>;

export const tallySchema = z.object({
  /** Absent until the lock's queries are known. */
  sweep: sweepSchema.optional(),
  /** The number of the next schedule. */
  next: count,
  /** Schedules before `next` whose runs were cut short. A resumed hunt runs them first. */
  unfinished: scheduleNumbers,
  runs: count,
  /** Runs that proved something. */
  judged: count,
  /** Runs in which the lock failed as the built-in lock of its kind does. */
  shared: count,
  /** Failures that a busy machine can cause, and that did not happen again. */
  unconfirmed: count,
  /**
   * Schedules whose failure a busy machine may have caused, and that there was no time to repeat.
   * They are `unfinished` too.
   */
  undecided: scheduleNumbers,
  /** The combinations of moment, fault and duration that the judged runs had. */
  tried: z.array(z.string()).default([]),
  /**
   * How close a safe run came to two holders at once: the shortest time between two holds, and the
   * fewest servers that had a holder's key.
   */
  nearest: z.object({ apart: z.number().optional(), servers: z.number().optional() }).default({}),
  /** Why the latest run without a verdict has none. */
  doubt: z.string().optional(),
});
export type HuntTally = Readonly<z.output<typeof tallySchema>>;

export const NOTHING_TRIED: HuntTally = tallySchema.parse({});

/** The tally after one more run of a random schedule. */
export const withRun = (
  tally: HuntTally,
  schedule: DrawnSchedule,
  result: RunResult,
  nearest: NearestCall,
): HuntTally => {
  const { verdict, failure, doubts } = result;
  const runs = tally.runs + 1;
  // `failure` is a problem of the test's own, such as a server that did not start. A violation of
  // safety counts even then.
  const isJudged =
    verdict === 'violated' ||
    (failure === undefined && (verdict === 'holds' || verdict === 'unavailable'));
  if (!isJudged) return { ...tally, runs, doubt: failure ?? doubts[0] };
  // The scope `own` finds a cause only for a failure that the built-in lock avoids.
  const failsLikeBuiltIn = verdict !== 'holds' && huntCauseOf(result, 'own') === undefined;
  return {
    ...tally,
    runs,
    judged: tally.judged + 1,
    shared: tally.shared + Number(failsLikeBuiltIn),
    tried: [...new Set([...tally.tried, ...combinationsIn(schedule)])],
    nearest: nearerOf(tally.nearest, nearest),
  };
};
