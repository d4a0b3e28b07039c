/** Runs jobs in order, as many at once as the capacity allows. */

interface Schedule<T> {
  /** The next job starts while the weights of the running ones add up to less. */
  readonly capacity: number;
  readonly weightOf: (job: T) => number;
  /** A job that is not ready lets later ones pass. */
  readonly isReady: (job: T) => boolean;
  /** Resolves when all jobs are ready. */
  readonly allReady: Promise<void>;
}

export const sideBySide = async <T>(
  jobs: readonly T[],
  schedule: Schedule<T>,
  run: (job: T) => Promise<void>,
): Promise<void> => {
  const { capacity, weightOf, isReady, allReady } = schedule;
  const waiting = new Set(jobs);
  const running = new Map<T, Promise<void>>();
  while (waiting.size > 0) {
    const hasRoom = [...running.keys()].reduce((sum, job) => sum + weightOf(job), 0) < capacity;
    const next = hasRoom ? [...waiting].find(isReady) : undefined;
    if (next === undefined) {
      await Promise.race([...running.values(), ...(hasRoom ? [allReady] : [])]);
      continue;
    }
    waiting.delete(next);
    const finished = run(next).then(() => void running.delete(next));
    running.set(next, finished);
  }
  await Promise.all(running.values());
};
