/** For `--who ''`: the lines do not name their worker, so each entry begins another run. */
import type { LogEventType } from '../events/event-columns.ts';

export class AnonymousRuns {
  /** By key: the runs that have not ended. */
  readonly #open = new Map<string, string[]>();
  readonly #failed = new Set<string>();
  #count = 0;
  #announces = false;

  /**
   * An exit ends the newest run. A run whose exit is missing then stays open, and does not seem to
   * overlap with all later ones.
   * @returns undefined for a line that does not count
   */
  nameOf(type: LogEventType, key: string): string | undefined {
    const open = this.#open.get(key) ?? [];
    if (type === 'enter') {
      this.#count += 1;
      open.push(`run ${this.#count}`);
      this.#open.set(key, open);
    }
    // A log that has both `releasing` and `released` ends its runs by the first.
    this.#announces ||= type === 'releasing';
    // A job that failed may log its end as well.
    if (type === 'exit' && open.length === 0 && this.#failed.delete(key)) return undefined;
    if (type === 'failed') this.#failed.add(key);
    const ends =
      type === 'failed' ||
      (this.#announces ? type === 'releasing' : type === 'exit' || type === 'left');
    if (!ends && (type === 'exit' || type === 'left')) return undefined;
    const name = (ends ? open.pop() : open.at(-1)) ?? 'an earlier run';
    if (open.length === 0) this.#open.delete(key);
    return name;
  }
}
