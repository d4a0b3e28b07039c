/**
 * Waits well past a deadline before the test gives up on a lock. A client that backs off may take a
 * free lock only after half a minute. That is slow, and no bug, but only waiting can tell it from a
 * client that never comes back. The steps of a story, its trials and its recovery all wait here.
 *
 * After a wait in vain the run gets no more overtime, since the stall is then known to last.
 */

import { duration } from '../../model/phrases.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { Millis } from '../../model/time.ts';
import type { NemesisLog } from './nemesis-log.ts';

export interface OvertimeOptions {
  /** Its `overtime` is the length of the wait. A run without it keeps its deadlines. */
  readonly begin: Pick<Begin, 'overtime'>;
  /** Whether the history already proves a bug that blocks the lock, however long the test waits. */
  readonly isStallProved: () => Promise<boolean>;
  readonly log: Pick<NemesisLog, 'overtime'>;
  readonly progress: RunProgress['doing'];
}

export class Overtime {
  readonly #options: OvertimeOptions;
  #limit: Millis | undefined;

  constructor(options: OvertimeOptions) {
    this.#options = options;
    this.#limit = options.begin.overtime;
  }

  /** Whether a wait can still be extended. */
  get isLeft(): boolean {
    return this.#limit !== undefined;
  }

  /**
   * Waits for work until its deadline, and then through the overtime.
   * @param comesWithin waits for at most this long, and tells whether the work has come
   * @returns also the sum of the limits, for the message about work that has not come
   */
  async waitFor(
    comesWithin: (limit: Millis) => Promise<boolean>,
    deadline: Millis,
  ): Promise<{ readonly hasCome: boolean; readonly waited: Millis }> {
    let waited = 0;
    const wait = (limit: Millis): Promise<boolean> => {
      waited += limit;
      return comesWithin(limit);
    };
    const hasCome = (await wait(deadline)) || (await this.extend(wait));
    return { hasCome, waited };
  }

  /**
   * Call it when a wait for the lock has timed out.
   * @param wait waits again for at most this long, and tells whether the lock has come
   * @returns whether it has come late
   */
  async extend(wait: (limit: Millis) => Promise<boolean>): Promise<boolean> {
    const { isStallProved, log, progress } = this.#options;
    const limit = this.#limit;
    if (limit === undefined) return false;
    this.#limit = undefined;
    log.overtime();
    if (await isStallProved()) return false;
    progress(`waiting up to ${duration(limit)} more for the lock`);
    const hasCome = await wait(limit);
    if (hasCome) this.#limit = limit;
    return hasCome;
  }
}
