/**
 * The loop that works off a queue of trials. It starts a batch whenever the queue needs one and the
 * command's scheduler has a free place. It ends when the queue is empty and no batch is running,
 * since a running batch may still give trials back.
 */

import { type OnInternalError, reportingTo } from '../model/errors.ts';
import type { Batch } from './batch.ts';
import type { PlannedTrial } from './planned-trial.ts';
import type { TrialQueue } from './trial-queue.ts';

/** Resolves when another run may start. Disposing of the result frees its place. */
export type Admit = () => Promise<Disposable>;

interface RunOptions<Trial extends PlannedTrial> {
  readonly admit: Admit;
  readonly signal: AbortSignal;
  readonly onInternalError: OnInternalError;
  /**
   * Runs one batch. Resolves to `overloaded` if the program under test could not bear so many runs
   * at once.
   */
  readonly run: (batch: Batch<Trial>, runsAtOnce: () => number) => Promise<'done' | 'overloaded'>;
}

/**
 * @throws the first error, once all runs have cleaned up. A bug of this tool goes to
 * `onInternalError` instead.
 */
export const runBatches = async <Trial extends PlannedTrial>(
  queue: TrialQueue<Trial>,
  { admit, signal, run, onInternalError }: RunOptions<Trial>,
): Promise<void> => {
  const running = new Set<Promise<unknown>>();
  const errors: unknown[] = [];
  // After an overload, this drops to one less than the number of running batches. It then recovers
  // slowly, by one for every two runs that end without an overload.
  let maxRunsAtOnce = Number.POSITIVE_INFINITY;
  const goesOn = (): boolean => !signal.aborted && errors.length === 0;
  const runNext = async (place: Disposable): Promise<void> => {
    using _ = place;
    if (!goesOn()) return;
    // The queue may no longer need a run after the wait for a place.
    const batch = queue.open();
    if (!batch) return;
    // `reportingTo` swallows an internal error, and rethrows any other.
    const outcome = await run(batch, () => running.size).catch(reportingTo(onInternalError));
    batch.end();
    // There is no outcome after an internal error. Each trial then gets a run of its own, so that
    // the error costs only the trial that causes it.
    if (!outcome && batch.planned.length > 1) queue.separate(batch.taken);
    maxRunsAtOnce =
      outcome === 'overloaded'
        ? Math.max(1, Math.min(maxRunsAtOnce, running.size) - 1)
        : maxRunsAtOnce + 0.5;
  };
  while (goesOn() && (queue.needsRun || running.size > 0)) {
    if (!queue.needsRun || running.size + 1 > maxRunsAtOnce) {
      // Look again when a run ends, or when a batch stops taking trials and so leaves some to
      // others.
      await Promise.race([...running, queue.nextClose()]);
      continue;
    }
    const pendingRun = runNext(await admit())
      .catch((error: unknown) => errors.push(error))
      .finally(() => running.delete(pendingRun));
    running.add(pendingRun);
  }
  await Promise.all(running);
  if (errors.length > 0) throw errors[0];
};
