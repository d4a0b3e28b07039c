/**
 * Makes up names for the workers of a log whose lines name none, which the user says with
 * `--who ''`. Each `enter` event begins a new run of the job or lock, called `run 1`, `run 2` and
 * so on, and each later event is assigned to a run that is still open.
 */
import type { LogEventType } from '../events/event-columns.ts';

export class AnonymousRuns {
  /** For each lock or job, the names of the runs that have not ended. */
  readonly #open = new Map<string, string[]>();
  readonly #failedKeys = new Set<string>();
  #count = 0;
  #hasReleasing = false;

  /**
   * The name of the run that this event belongs to. An exit ends the newest run. A run whose exit
   * is missing then stays open, and does not seem to overlap with all later ones.
   * @returns undefined for a second line about the end of a run, which must be ignored
   */
  nameOf(type: LogEventType, key: string): string | undefined {
    const open = this.#open.get(key) ?? [];
    if (type === 'enter') {
      this.#count += 1;
      open.push(`run ${this.#count}`);
      this.#open.set(key, open);
    }
    // A log that has both `releasing` and `released` ends its runs by the first.
    this.#hasReleasing ||= type === 'releasing';
    // A job that failed may log its end as well.
    if (type === 'exit' && open.length === 0 && this.#failedKeys.delete(key)) return undefined;
    if (type === 'failed') this.#failedKeys.add(key);
    const endsRun =
      type === 'failed' ||
      (this.#hasReleasing ? type === 'releasing' : type === 'exit' || type === 'left');
    if (!endsRun && (type === 'exit' || type === 'left')) return undefined;
    const name = (endsRun ? open.pop() : open.at(-1)) ?? 'an earlier run';
    if (open.length === 0) this.#open.delete(key);
    return name;
  }
}
