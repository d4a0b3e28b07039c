/** A thread that reads one log. See `threaded-log.ts`. */
import { once } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { UsageError } from '../model/errors.ts';
import { logFiles } from './files/log-files.ts';
import { LogEvents, type LogFacts } from './reading/log-events.ts';
import type { ThreadMessage, ThreadTask } from './reading/threaded-log.ts';

/** Batches that wait to be taken. Reading goes on meanwhile. */
const AHEAD = 2;

/** Names that the other side does not have yet. */
class SentNames {
  #names: readonly string[] = [];
  #count = 0;

  since(names: readonly string[]): { readonly isNew: boolean; readonly names: readonly string[] } {
    const isNew = names !== this.#names;
    if (isNew) [this.#names, this.#count] = [names, 0];
    const fresh = names.slice(this.#count);
    this.#count = names.length;
    return { isNew, names: fresh };
  }
}

const { path, name, reading, options } = workerData as ThreadTask;
const post = (message: ThreadMessage, moved: ArrayBuffer[] = []): void =>
  parentPort?.postMessage(message, moved);

try {
  const [source] = logFiles([path], process.stdin);
  if (!source) throw new UsageError(`cannot read ${path}`);
  const open = async function* (): AsyncGenerator<Uint8Array> {
    let bytesRead = 0;
    for await (const chunk of source.open()) {
      yield chunk;
      bytesRead += chunk.length;
      post({ bytesRead });
    }
  };
  const log = new LogEvents({ ...source, name, open }, reading, options);
  const who = new SentNames();
  const key = new SentNames();
  const facts = (): LogFacts => ({
    summary: log.summary,
    offsets: log.offsets,
    permits: log.permits,
  });
  let waiting = 0;
  parentPort?.on('message', () => {
    waiting -= 1;
  });
  for await (const { events, ...names } of log.batches()) {
    post(
      {
        columns: events.columns(),
        who: who.since(names.who),
        key: key.since(names.key),
        facts: facts(),
      },
      events.buffers(),
    );
    waiting += 1;
    while (waiting > AHEAD && parentPort) await once(parentPort, 'message');
  }
  post({ isDone: true, facts: facts() });
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  post({ refusal: error.message, ...(error.hint !== undefined && { hint: error.hint }) });
}
parentPort?.close();
