/**
 * Observes whether a worker has started. It has no port, so the evidence is its processor time and
 * its queries. The test must not go on too early: many workers requeue unfinished jobs when they
 * start, and would do that to the job of a later trial.
 */

import { doneAt } from '../../../history/call-effects.ts';
import type { Millis } from '../../../model/time.ts';
import type { DataBed } from './data-bed.ts';
import { isIdle } from './readiness.ts';

/** A start is over when no new kind of query has come for this long, and the worker is idle. */
const END_OF_START: Millis = 300;
/**
 * After this time, a worker that polls without a pause counts as started although it is never idle.
 * So does an idle one that has yet to ask for a job, since it may never talk to a server.
 */
const LONGEST_PAUSE_IN_START: Millis = 2_000;

/** Returns a function to poll, which tells whether the latest start of this instance is over. */
export const endOfWorkerStart = (bed: DataBed, instance: string): (() => Promise<boolean>) => {
  let busyAt = bed.now;
  return async () => {
    const isResting = await isIdle(bed, instance);
    if (!isResting) busyAt = bed.now;
    const sent = bed.sentBy(instance, bed.endOfLastLife(instance));
    const seen = new Set<string>();
    const news = sent.filter(({ shape }) => !seen.has(shape) && seen.add(shape));
    const lastNew = news.at(-1);
    if (!lastNew) return bed.since(busyAt) > LONGEST_PAUSE_IN_START;
    const calmFor = bed.since(doneAt(lastNew));
    const repeats = sent.filter(({ line }) => line > lastNew.line).length;
    const asksForJobs = sent.at(-1)?.listens === true || repeats > 1;
    if (isResting) return calmFor > (asksForJobs ? END_OF_START : LONGEST_PAUSE_IN_START);
    return asksForJobs && calmFor > LONGEST_PAUSE_IN_START;
  };
};
