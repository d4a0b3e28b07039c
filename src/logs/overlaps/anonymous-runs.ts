/**
 * Makes up names for the workers of a log whose lines name none, which the user says with
 * `--who ''`. Each `enter` event begins a new run of the job or lock, called `run 1`, `run 2` and
 * so on, and each later event is assigned to a run that is still open.
 *
 * A log may have two lines about the end of one run, such as "releasing" and "released", and only
 * one of them must end a run.
 */
import type { LogEventType } from '../events/event-columns.ts';

export class AnonymousRuns {
  /** For each lock or job, the names of the runs that have not ended. */
  readonly #open = new Map<string, string[]>();
  /** The jobs that have failed, and may still log an `exit` for that run. */
  readonly #failedKeys = new Set<string>();
  #runCount = 0;
  /** Whether the log has had a `releasing` event so far. */
  #hasReleasing = false;

  /**
   * The name of the run that this event belongs to. Call it once for each event, in order, since it
   * also begins and ends the runs.
   *
   * An exit ends the newest open run. If it ended the oldest, one missing exit would shift all
   * later ones, and each run would seem to overlap with the next.
   * @returns undefined for a second line about the end of a run, which must be ignored
   */
  nameOf(type: LogEventType, key: string): string | undefined {
    const open = this.#open.get(key) ?? [];
    if (type === 'enter') {
      this.#runCount += 1;
      open.push(`run ${this.#runCount}`);
      this.#open.set(key, open);
    }
    this.#hasReleasing ||= type === 'releasing';
    // The failure has ended this run already. `delete` is true only for the first exit after it.
    if (type === 'exit' && open.length === 0 && this.#failedKeys.delete(key)) return undefined;
    if (type === 'failed') this.#failedKeys.add(key);
    const isExit = type === 'exit' || type === 'left';
    // In a log that has both "releasing" and "released", the former has ended the run already.
    if (isExit && this.#hasReleasing) return undefined;
    const endsRun = isExit || type === 'releasing' || type === 'failed';
    // Without an open run, the event belongs to one that began before the log did.
    const name = (endsRun ? open.pop() : open.at(-1)) ?? 'an earlier run';
    if (open.length === 0) this.#open.delete(key);
    return name;
  }
}
