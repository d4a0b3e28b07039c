/** Reads a log in a thread of its own, so that two large logs take both cores. */
import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import { UsageError } from '../../model/errors.ts';
import { programOf } from '../../servers/runtime/package-root.ts';
import { type ColumnData, EventColumns } from '../events/event-columns.ts';
import type { EventBatch } from '../events/time-order.ts';
import type { LogFacts, LogStream, ReadOptions } from './log-events.ts';
import type { LogReading } from './log-reading.ts';

export interface ThreadTask {
  readonly path: string;
  readonly name: string;
  readonly reading: LogReading;
  readonly options: ReadOptions;
}

/** `isNew`: the earlier names are forgotten. */
interface NewNames {
  readonly isNew: boolean;
  readonly names: readonly string[];
}

export type ThreadMessage =
  | {
      readonly columns: ColumnData;
      readonly who: NewNames;
      readonly key: NewNames;
      readonly facts: LogFacts;
    }
  | { readonly isDone: true; readonly facts: LogFacts }
  | { readonly bytesRead: number }
  | { readonly refusal: string; readonly hint?: string };

/** From source, Node.js 20 cannot start a thread. */
export const canStartThreads = (): boolean => programOf('src/logs/log-thread').options.length === 0;

export class ThreadedLog implements LogStream {
  readonly #task: ThreadTask;
  readonly #onRead: (bytes: number) => void;
  #facts: LogFacts = {
    summary: {
      lines: 0,
      matched: 0,
      isInOrder: true,
      broken: [],
      unread: { count: 0 },
      missed: new Map(),
      unknownCommands: new Map(),
      hasAmbiguousDates: false,
    },
    offsets: [],
    permits: new Map(),
  };

  constructor(task: ThreadTask, onRead: (bytes: number) => void = () => {}) {
    this.#task = task;
    this.#onRead = onRead;
  }

  get facts(): LogFacts {
    return this.#facts;
  }

  async *batches(): AsyncGenerator<EventBatch> {
    const worker = new Worker(programOf('src/logs/log-thread').file, { workerData: this.#task });
    const failed = new AbortController();
    worker.once('error', (error) => failed.abort(error));
    let [who, key]: (readonly string[])[] = [[], []];
    try {
      for await (const [message] of on(worker, 'message', {
        signal: failed.signal,
      }) as AsyncIterable<[ThreadMessage]>) {
        if ('refusal' in message) {
          throw new UsageError(
            message.refusal,
            message.hint === undefined ? {} : { hint: message.hint },
          );
        }
        if ('bytesRead' in message) {
          this.#onRead(message.bytesRead);
          continue;
        }
        this.#facts = message.facts;
        if ('isDone' in message) return;
        who = message.who.isNew ? message.who.names : [...(who ?? []), ...message.who.names];
        key = message.key.isNew ? message.key.names : [...(key ?? []), ...message.key.names];
        yield { events: EventColumns.of(message.columns), who, key };
        worker.postMessage('taken');
      }
    } catch (error) {
      throw failed.signal.aborted ? failed.signal.reason : error;
    } finally {
      await worker.terminate();
    }
  }
}
