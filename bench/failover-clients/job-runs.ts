/** The work address of the data check. A worker calls it once in each run of a job. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pause } from '../../src/model/deadline.ts';
import type { Millis } from '../../src/model/time.ts';
import type { Stock } from './harms.ts';

/** BullMQ takes up to a minute to hand out a job again that no worker has received. */
const LATE_JOB_LIMIT: Millis = 75_000;
/** No event says that a job will not run again, so the queue counts as empty after this silence. */
const QUIET_TIME: Millis = 3_000;

export class JobRuns implements AsyncDisposable {
  /** The path of each call, which has the key of its job. */
  readonly #paths: string[] = [];
  readonly #server = createServer(({ url = '' }, response) => {
    this.#paths.push(url);
    response.end();
  });

  /** Returns the value of `WORK_URL`. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Waits until the worker is idle, and for longer while fewer than `expected` jobs have run. */
  async stock(expected: number, signal: AbortSignal): Promise<Stock> {
    for (let waited = 0; ; waited += QUIET_TIME) {
      const runsBefore = this.#paths.length;
      await pause(QUIET_TIME, signal);
      const stored = this.#paths.length;
      const distinct = new Set(this.#paths).size;
      const isDone = stored === runsBefore && distinct >= expected;
      if (isDone || waited >= LATE_JOB_LIMIT) return { stored, distinct };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
