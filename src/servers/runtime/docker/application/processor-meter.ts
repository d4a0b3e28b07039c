/**
 * Follows how much processor time a container uses. The test compares two readings to see whether
 * an instance is still at work. The engine sends a sample about once a second, and two readings may
 * be closer together than that, so the meter extrapolates. For example, if the last two samples
 * show 500 ms of use in one second, the reading grows by 150 ms in the next 300 ms.
 */

import { createInterface } from 'node:readline';
import type { Container, ContainerStats } from 'dockerode';
import { clockFrom, type Millis, type Nanos, nanosToMillis } from '../../../../model/time.ts';

/** A container that uses more than this share of one processor is at work. */
const BUSY_SHARE = 0.05;

export class ProcessorMeter {
  readonly #now: () => Nanos;
  #sample: { readonly at: Nanos; readonly used: Nanos } | undefined;
  /** The share of one processor between the last two samples. Undefined before the second. */
  #share: number | undefined;
  #reading = { at: 0, used: 0 };

  constructor(now = clockFrom('0').now) {
    this.#now = now;
  }

  /** @param used the processor time since the container's start */
  add(used: Nanos): void {
    // Bring the reading up to now at the old share, before the share changes.
    this.read();
    const at = this.#now();
    const earlier = this.#sample;
    if (earlier) this.#share = Math.max(0, used - earlier.used) / (at - earlier.at);
    this.#sample = { at, used };
    // Extrapolation can fall short, as it does before the second sample. So the reading is raised
    // to at least the previous sample.
    if (this.#reading.used < (earlier?.used ?? 0)) this.#reading.used = earlier?.used ?? 0;
  }

  read(): Millis {
    const at = this.#now();
    const used = this.#reading.used + (this.#share ?? 0) * (at - this.#reading.at);
    this.#reading = { at, used };
    return nanosToMillis(used);
  }

  /** A container that has only just started must be taken for busy. */
  get isBusy(): boolean {
    return this.#share === undefined || this.#share > BUSY_SHARE;
  }

  /** Takes the engine's samples of a container until the signal aborts. */
  async follow(container: Container, abortSignal: AbortSignal): Promise<void> {
    // dockerode accepts the signal, though its types do not say so.
    const options = { stream: true, abortSignal } as const;
    for await (const line of createInterface({ input: await container.stats(options) })) {
      this.add((JSON.parse(line) as ContainerStats).cpu_stats.cpu_usage.total_usage);
    }
  }
}
