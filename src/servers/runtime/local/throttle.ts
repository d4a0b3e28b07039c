/**
 * Throttles a process by stopping it for a part of each period. Unlike a cgroup this needs no
 * privileges.
 */
import { THROTTLE_PERIOD } from '../runtime.ts';
import type { LocalProcess } from './process.ts';

export class Throttle implements Disposable {
  readonly #continue: () => void;
  readonly #timer: NodeJS.Timeout;
  #resume: NodeJS.Timeout | undefined;
  /** The number of periods in which it was stopped. */
  times = 0;

  /** `paused`: whether another fault has stopped the process. Then it must not continue. */
  constructor(process: LocalProcess, share: number, paused: () => boolean) {
    this.#continue = () => {
      if (!paused()) process.signal('SIGCONT');
    };
    const period = (): void => {
      process.signal('SIGSTOP');
      this.times += 1;
      this.#resume = setTimeout(this.#continue, THROTTLE_PERIOD * (1 - share));
    };
    this.#timer = setInterval(period, THROTTLE_PERIOD);
    period();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    clearTimeout(this.#resume);
    this.#continue();
  }
}
