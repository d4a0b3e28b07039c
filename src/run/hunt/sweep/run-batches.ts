/** Starts a batch of trials whenever the machine has room, until the queue is empty. A batch may give trials back. */
import type { PlannedTrial } from './plan-trials.ts';
import type { TrialQueue } from './trial-queue.ts';

/** Resolves when another run may start. Disposing of the result frees its place. */
export type Admit = () => Promise<Disposable>;

interface BatchOptions {
  readonly admit: Admit;
  readonly signal: AbortSignal;
  /** Resolves to `overloaded` if the lock did not bear so many runs at once. */
  readonly run: (batch: readonly PlannedTrial[], runsAtOnce: () => number) => Promise<'done' | 'overloaded'>;
}

/** @throws the first error, once all runs have cleaned up */
export const runBatches = async (queue: TrialQueue, { admit, signal, run }: BatchOptions): Promise<void> => {
  const running = new Set<Promise<unknown>>();
  const errors: unknown[] = [];
  let limit = Number.POSITIVE_INFINITY;
  const goesOn = (): boolean => !signal.aborted && errors.length === 0;
  const runNext = async (place: Disposable): Promise<void> => {
    using _ = place;
    if (!goesOn()) return;
    const outcome = await run(queue.take(), () => running.size);
    limit = outcome === 'overloaded' ? Math.max(1, Math.min(limit, running.size) - 1) : limit + 0.5;
  };
  while (goesOn() && (!queue.isEmpty || running.size > 0)) {
    if (queue.isEmpty || running.size + 1 > limit) {
      await Promise.race(running);
      continue;
    }
    const batch = runNext(await admit())
      .catch((error: unknown) => errors.push(error))
      .finally(() => running.delete(batch));
    running.add(batch);
  }
  await Promise.all(running);
  if (errors.length > 0) throw errors[0];
};
