/**
 * Waits for an application that listens already, but is not ready. Its web process may answer 503
 * until a worker has registered, and that worker may sleep before it asks for its first job.
 */

import { isWork } from '../../../../history/call-queries.ts';
import { pause } from '../../../../model/deadline.ts';
import { grouped } from '../../../../model/grouped.ts';
import { list } from '../../../../model/phrases.ts';
import { startLimitOf } from '../../../../model/service.ts';
import type { Millis } from '../../../../model/time.ts';
import { endOfOutput } from '../../../../testbed/drivers/slow-start.ts';
import { PreparationError } from '../clients/preparation.ts';
import type { CallReply } from '../clients/reply.ts';
import type { DataBed } from './data-bed.ts';

const RETRY_INTERVAL: Millis = 500;
/** A scheduler may never ask for a job, so the test waits longer only under `--start-timeout`. */
const USUAL_WORKER_LIMIT: Millis = 20_000;
const LOOK_INTERVAL: Millis = 100;
/** In the status of a request, or in what a command such as curl prints about it. */
const UNAVAILABLE = /\b503\b/;

export const isUnavailable = (reply: CallReply | undefined): boolean => {
  if (reply?.outcome !== 'unknown') return false;
  const hasStatus = /^\d{3}\b/.test(reply.inShort);
  return UNAVAILABLE.test(hasStatus ? reply.inShort : reply.inFull);
};

/**
 * A server may listen before it has its routes, and answer 404 meanwhile. So a preparation that has
 * worked in an earlier run may fail in any way at first.
 */
const mayBeTooEarly = (bed: DataBed, error: unknown): boolean =>
  error instanceof PreparationError && (bed.hasWorkedBefore || UNAVAILABLE.test(error.message));

/**
 * Repeats an attempt until `--start-timeout`, for as long as it or its preparation comes too early.
 * @returns the result of the last attempt
 */
export const untilAvailable = async <Result>(
  bed: DataBed,
  attempt: () => Promise<Result>,
  isTooEarly: (result: Result) => boolean,
): Promise<Result> => {
  const began = bed.now;
  const hasTime = (): boolean => bed.since(began) < startLimitOf(bed.options);
  const output = (): string => endOfOutput(bed.outputOf(bed.instances[0] ?? ''));
  let wait: Disposable | undefined;
  using _ = { [Symbol.dispose]: () => wait?.[Symbol.dispose]() };
  for (; ; await pause(RETRY_INTERVAL, bed.signal)) {
    try {
      const result = await attempt();
      if (!isTooEarly(result) || !hasTime()) return result;
    } catch (error) {
      if (!mayBeTooEarly(bed, error) || !hasTime()) throw error;
    }
    wait ??= bed.showWait('the service to get ready for its requests', output);
  }
};

/** It waits on a server, or keeps sending the same query. */
const asksForJobs = (bed: DataBed, worker: string): boolean => {
  const queries = bed.sentBy(worker, 0).filter((query) => isWork(query) || query.listens);
  const repeats = [...grouped(queries, ({ shape }) => shape).values()];
  return queries.some(({ listens }) => listens) || repeats.some(({ length }) => length > 2);
};

/** Call it when the first requests have given the workers something to do. */
export const awaitLateWorkers = async (bed: DataBed): Promise<void> => {
  const late = (): string[] => bed.workers.filter((worker) => !asksForJobs(bed, worker));
  const [first] = late();
  if (first === undefined) return;
  const names = list(late().map((worker) => bed.nameOf(worker)));
  using _ = bed.showWait(`${names} to ask for a job`, () => endOfOutput(bed.outputOf(first)));
  const usualLimit = Math.min(USUAL_WORKER_LIMIT, startLimitOf(bed.options));
  await bed.until(() => late().length === 0, usualLimit, LOOK_INTERVAL);
  // Beside workers that have started, a whole role that stays silent has other things to do.
  const atWork = (): string[] => bed.workers.filter((worker) => !late().includes(worker));
  const isAwaited = (worker: string): boolean =>
    atWork().length === 0 || atWork().some((other) => bed.workerOf(other) === bed.workerOf(worker));
  const { startTimeout = 0 } = bed.options;
  await bed.until(() => !late().some(isAwaited), startTimeout - usualLimit, LOOK_INTERVAL);
};
