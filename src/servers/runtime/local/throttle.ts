/**
 * Limits a server to a share of a CPU in local mode. It stops the process with SIGSTOP for a part
 * of each period: with a share of 0.1, for 90 of every 100 ms. Unlike a cgroup, this needs no
 * privileges.
 */
import { THROTTLE_PERIOD } from '../runtime.ts';
import type { LocalProcess } from './process.ts';

export class Throttle implements Disposable {
  readonly #continue: () => void;
  readonly #periodTimer: NodeJS.Timeout;
  #resumeTimer: NodeJS.Timeout | undefined;
  /** The number of periods in which it was stopped. */
  times = 0;

  /**
   * Starts throttling at once. `isPaused` says whether another fault has stopped the process, which
   * must then not be continued.
   */
  constructor(process: LocalProcess, share: number, isPaused: () => boolean) {
    this.#continue = () => {
      if (!isPaused()) process.signal('SIGCONT');
    };
    const beginPeriod = (): void => {
      process.signal('SIGSTOP');
      this.times += 1;
      this.#resumeTimer = setTimeout(this.#continue, THROTTLE_PERIOD * (1 - share));
    };
    this.#periodTimer = setInterval(beginPeriod, THROTTLE_PERIOD);
    beginPeriod();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#periodTimer);
    clearTimeout(this.#resumeTimer);
    this.#continue();
  }
}
