/**
 * Runs jobs in order, as many at once as the machine has room for. No fixed number fits, because
 * one test file waits for leases while another keeps both processors busy.
 */

interface Schedule<T> {
  /** This many jobs run at once even on a busy machine. */
  readonly least: number;
  /** Jobs that are waiting may all wake up together, so an idle machine has a limit too. */
  readonly most: number;
  /** Watches the machine for a moment, and tells whether it had time to spare. */
  readonly isIdle: () => Promise<boolean>;
  /** A job that is not ready lets later ones pass. */
  readonly isReady: (job: T) => boolean;
}

export const sideBySide = async <T>(
  jobs: readonly T[],
  { least, most, isIdle, isReady }: Schedule<T>,
  run: (job: T) => Promise<void>,
): Promise<void> => {
  const waiting = new Set(jobs);
  const running = new Set<Promise<void>>();
  let limit = Math.min(least, most);
  while (waiting.size > 0) {
    const next = running.size < limit ? [...waiting].find(isReady) : undefined;
    if (next === undefined) {
      const wanted = (await isIdle()) ? running.size + 1 : least;
      limit = Math.min(Math.max(wanted, least), most);
      continue;
    }
    waiting.delete(next);
    const finished: Promise<void> = run(next).then(() => void running.delete(finished));
    running.add(finished);
  }
  await Promise.all(running);
};
