/**
 * Reads a log in a worker thread, so that several large logs are read on several cores. This is the
 * side of the main thread: it starts `log-thread.ts`, and yields the batches of lock events that
 * the thread posts.
 */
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

/**
 * Events refer to workers and locks by their index in a list of names. These names are to be
 * appended to that list, or replace it if `isNew` is set.
 */
interface NewNames {
  readonly isNew: boolean;
  readonly names: readonly string[];
}

/** What the thread posts: a batch of events, the end of the log, its progress, or a usage error. */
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

export class ThreadedLog implements LogStream {
  readonly #task: ThreadTask;
  readonly #onRead: (bytes: number) => void;
  /** The thread sends a new version with each batch. */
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
    await using thread = new Worker(programOf('src/logs/log-thread'), { workerData: this.#task });
    const failed = new AbortController();
    thread.once('error', (error) => failed.abort(error));
    let workerNames: readonly string[] = [];
    let lockNames: readonly string[] = [];
    try {
      for await (const [message] of on(thread, 'message', {
        signal: failed.signal,
      }) as AsyncIterable<[ThreadMessage]>) {
        if ('refusal' in message) throw usageErrorOf(message);
        if ('bytesRead' in message) {
          this.#onRead(message.bytesRead);
          continue;
        }
        this.#facts = message.facts;
        if ('isDone' in message) return;
        workerNames = withNewNames(workerNames, message.who);
        lockNames = withNewNames(lockNames, message.key);
        yield { events: EventColumns.of(message.columns), who: workerNames, key: lockNames };
        // The thread waits for this answer before it gets too far ahead.
        thread.postMessage('taken');
      }
    } catch (error) {
      throw failed.signal.aborted ? failed.signal.reason : error;
    }
  }
}

const withNewNames = (known: readonly string[], { isNew, names }: NewNames): readonly string[] =>
  isNew ? names : [...known, ...names];

const usageErrorOf = ({ refusal, hint }: { refusal: string; hint?: string }): UsageError =>
  new UsageError(refusal, hint === undefined ? {} : { hint });
