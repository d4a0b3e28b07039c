/**
 * The interface through which a run reports its progress, so that it need not know how that is
 * shown. `SILENT` shows nothing.
 */

/** After its disposal it shows nothing more. */
export interface RunProgress extends Disposable {
  /**
   * What the run is doing. `step`: the name of a step that begins now, which only a detailed log
   * shows.
   */
  doing(text: string, step?: string): void;
  /** A contender was granted the lock. */
  granted(): void;
  /** A fault has taken effect, such as `kill redis-6`. */
  happened(words: string): void;
  /** Prints a line that stays on the screen. */
  say(line: string): void;
}

export const SILENT: RunProgress = {
  doing() {},
  granted() {},
  happened() {},
  say() {},
  [Symbol.dispose]() {},
};
