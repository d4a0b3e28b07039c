/**
 * The program of a worker thread that reads one large log. It posts the log's lock events in
 * batches to `ThreadedLog` (`reading/threaded-log.ts`) in the main thread, which answers each batch
 * with a message once it has used it.
 */
import { once } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { UsageError } from '../model/errors.ts';
import { logFiles } from './files/log-files.ts';
import { LogEvents, type LogFacts } from './reading/log-events.ts';
import type { ThreadMessage, ThreadTask } from './reading/threaded-log.ts';

/** Reading pauses while more batches than this wait for the main thread. */
const MOST_WAITING_BATCHES = 2;

/**
 * Events refer to workers and locks by their index in a growing list of names. This remembers how
 * much of the list was sent, so that each name is sent only once.
 */
class SentNames {
  #names: readonly string[] = [];
  #count = 0;

  /**
   * The names that were added since the last call. `isNew` is true if the reader has started a new
   * list.
   */
  since(names: readonly string[]): { readonly isNew: boolean; readonly names: readonly string[] } {
    const isNew = names !== this.#names;
    if (isNew) {
      this.#names = names;
      this.#count = 0;
    }
    const fresh = names.slice(this.#count);
    this.#count = names.length;
    return { isNew, names: fresh };
  }
}

const { path, name, reading, options } = workerData as ThreadTask;
const post = (message: ThreadMessage, transferred: ArrayBuffer[] = []): void =>
  parentPort?.postMessage(message, transferred);

try {
  const [file] = logFiles([path], process.stdin);
  if (!file) throw new UsageError(`cannot read ${path}`);
  const open = async function* (): AsyncGenerator<Uint8Array> {
    let bytesRead = 0;
    for await (const chunk of file.open()) {
      yield chunk;
      bytesRead += chunk.length;
      post({ bytesRead });
    }
  };
  const log = new LogEvents({ ...file, name, open }, reading, options);
  const workerNames = new SentNames();
  const lockNames = new SentNames();
  // What is known about the log so far, besides its events. It goes with every batch.
  const facts = (): LogFacts => ({
    summary: log.summary,
    offsets: log.offsets,
    permits: log.permits,
  });
  let waitingBatches = 0;
  parentPort?.on('message', () => {
    waitingBatches -= 1;
  });
  for await (const { events, ...names } of log.batches()) {
    post(
      {
        columns: events.columns(),
        who: workerNames.since(names.who),
        key: lockNames.since(names.key),
        facts: facts(),
      },
      // The memory of the columns is moved to the main thread instead of being copied.
      events.buffers(),
    );
    waitingBatches += 1;
    while (waitingBatches > MOST_WAITING_BATCHES && parentPort) await once(parentPort, 'message');
  }
  post({ isDone: true, facts: facts() });
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  // An error loses its class between threads, so a usage error is sent as data.
  post({ refusal: error.message, ...(error.hint !== undefined && { hint: error.hint }) });
}
parentPort?.close();
