/**
 * Runs the user's health check on the instances of a service, and records how it ends. A check may
 * query a server or store something, so it runs only outside the part of a run that is judged.
 */

import { abortedAfter } from '../../../../model/deadline.ts';
import { duration } from '../../../../model/phrases.ts';
import type { HealthLine } from '../../../../model/stored/recovery-lines.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Stage } from '../../../../run/stage.ts';
import type { Caller } from '../../service/calls/callers.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { sendHttp } from '../../service/clients/send-http.ts';

/** Kubernetes acts after three failures in a row. Its timeout of 1 s is too short on a busy machine. */
const PATH_LIMITS = { tries: 3, timeout: 3_000 };
/** Docker's defaults would keep the test waiting for 90 s if a check hangs. */
const LONGEST_CHECK: Millis = 10_000;

interface Check extends Pick<HealthLine, 'path'> {
  /** So many failures in a row make the instance unhealthy. */
  readonly tries: number;
  readonly timeout: Millis;
  /** @returns how it has failed, or undefined if it has passed */
  run(signal: AbortSignal): Promise<string | undefined>;
}

const checkOfPath = (path: string, port: number): Check => ({
  ...PATH_LIMITS,
  path,
  async run(signal) {
    const answer = await sendHttp(port, { method: 'GET', path }, signal);
    signal.throwIfAborted();
    if (!answer) return 'gets no reply';
    return answer.status < 400 ? undefined : `answers ${answer.status}`;
  },
});

export class HealthChecks implements NonNullable<Stage['health']>, AsyncDisposable {
  readonly #bed: DataBed;
  readonly #caller: Pick<Caller, 'portOf'>;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>[] = [];

  constructor(bed: DataBed, caller: Pick<Caller, 'portOf'>) {
    this.#bed = bed;
    this.#caller = caller;
  }

  #checkOf(instance: string): Check | undefined {
    const { options, testbed } = this.#bed;
    const port = this.#bed.workerOf(instance) ? 0 : this.#caller.portOf(instance);
    if (options.health !== undefined && port) return checkOfPath(options.health, port);
    const check = testbed.containers?.of(instance)?.healthCheck;
    if (!check) return undefined;
    const run = async (signal: AbortSignal) => {
      const code = await check.run(signal);
      return code === 0 ? undefined : `exits with ${code}`;
    };
    return { ...check, run };
  }

  has(instance: string): boolean {
    return this.#checkOf(instance) !== undefined;
  }

  /**
   * Call it before the data is read for the count. It does not wait for the check of a container,
   * which may be slow, and which Docker runs at any time too.
   */
  async runBeforeFault(): Promise<void> {
    const { instances } = this.#bed;
    const withPath = instances.filter((instance) => this.#checkOf(instance)?.path);
    this.#running.push(this.run(instances.filter((instance) => !withPath.includes(instance))));
    await this.run(withPath);
  }

  async run(instances: readonly string[]): Promise<void> {
    // If the engine refuses, or the run ends, the history has no result, and the answer names none.
    await Promise.allSettled(instances.map((instance) => this.#runAndRecord(instance)));
  }

  async #runAndRecord(instance: string): Promise<void> {
    const bed = this.#bed;
    const check = this.#checkOf(instance);
    if (!check) return;
    const from = bed.now;
    const firstFailure = await this.#tryOnce(check);
    let failure = firstFailure;
    // One failure may only have used up a dead connection, and restarts nothing.
    for (let left = check.tries - 1; failure && left > 0; left -= 1) {
      if (bed.since(from) >= LONGEST_CHECK) break;
      failure = await this.#tryOnce(check);
    }
    const { path } = check;
    const result = failure ? { failure } : firstFailure && ({ isRetry: true } as const);
    bed.write({ type: 'health', instance, ...(path && { path }), ...result });
  }

  async #tryOnce({ run, timeout }: Check): Promise<string | undefined> {
    const limit = Math.min(timeout, LONGEST_CHECK);
    const late = abortedAfter(limit);
    const ended = AbortSignal.any([this.#stop.signal, this.#bed.signal]);
    try {
      return await run(AbortSignal.any([late, ended]));
    } catch (error) {
      if (ended.aborted || !late.aborted) throw error;
      return `gives no result within ${duration(limit)}`;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
  }
}
