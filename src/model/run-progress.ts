/** Shows the progress of a run. */

/** After its disposal it shows nothing more. */
export interface RunProgress extends Disposable {
  /**
   * What the run is doing. `step`: the name of a step that begins now, which only a detailed log
   * shows.
   */
  doing(text: string, step?: string): void;
  granted(): void;
  /** A fault was proved, such as `kill redis-6`. */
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
