/**
 * Follows how much processor time a container uses. The test compares two readings to see whether
 * an instance is still starting. Asking the engine costs time too, so that is done only while
 * somebody reads the meter.
 */

import type { Container } from 'dockerode';
import { pause } from '../../../../model/deadline.ts';
import { clockFrom, type Millis, nanosToMillis } from '../../../../model/time.ts';
import { call } from '../call.ts';

const INTERVAL: Millis = 100;
/** The engine is asked for this long after the last reading. */
const INTEREST: Millis = 1_000;
/** A container that has used more than this between two samples is at work. */
const BUSY: Millis = 5;

const { now } = clockFrom('0');

export class ProcessorMeter {
  readonly #container: Container;
  readonly #signal: AbortSignal;
  #used: Millis = 0;
  /** Undefined until two samples in a row have been taken. */
  #growth: Millis | undefined;
  #readAt = 0;
  #isSampling = false;

  /** It measures one start of the container, and stops when the signal aborts. */
  constructor(container: Container, signal: AbortSignal) {
    this.#container = container;
    this.#signal = signal;
  }

  read(): Millis {
    this.#readAt = now();
    // A container that has ended gives no samples, and its reading stays as it is.
    if (!this.#isSampling) this.#sample().catch(() => {});
    return this.#used;
  }

  /** Without a recent sample, it must be taken for busy. */
  isBusy(): boolean {
    this.read();
    return this.#growth === undefined || this.#growth > BUSY;
  }

  async #sample(): Promise<void> {
    this.#isSampling = true;
    try {
      for (let count = 0; nanosToMillis(now() - this.#readAt) < INTEREST; count += 1) {
        const { cpu_stats } = await call('asking for processor time', (abortSignal) => {
          // dockerode accepts the signal, though its types do not say so.
          const options = { stream: false, 'one-shot': true, abortSignal } as const;
          return this.#container.stats(options);
        });
        const used = Math.max(this.#used, nanosToMillis(cpu_stats.cpu_usage.total_usage));
        this.#growth = count === 0 ? undefined : used - this.#used;
        this.#used = used;
        await pause(INTERVAL, this.#signal);
      }
    } finally {
      this.#isSampling = false;
      this.#growth = undefined;
    }
  }
}
