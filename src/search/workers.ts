/** Runs a task over and over in several concurrent loops, called workers. */

/**
 * Each worker calls `task` until that resolves to false. `stop` aborts the tasks of the others, and
 * so does an error. Settles only when all have cleaned up.
 */
export const onWorkers = async (
  workers: number,
  signal: AbortSignal,
  task: (signal: AbortSignal, stop: () => void) => Promise<boolean>,
): Promise<void> => {
  const stopping = new AbortController();
  const stop = (): void => stopping.abort(new Error('this run is no longer needed'));
  const workerSignal = AbortSignal.any([signal, stopping.signal]);
  const errors: unknown[] = [];
  const work = async (): Promise<void> => {
    try {
      let goesOn = true;
      while (goesOn && !workerSignal.aborted) goesOn = await task(workerSignal, stop);
    } catch (error) {
      errors.push(error);
      stop();
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  if (errors.length > 0) throw errors[0];
};
