/**
 * Follows a run's history while several processes append to it. It keeps a summary of the run
 * (`RunState`) up to date, tells listeners of each event, and lets a step of a scenario wait for
 * one, such as "c1 enters the critical section". Events are always handled in the order of the
 * file.
 */

import { RunState } from '../history/run-state.ts';
import { PROXY } from '../model/conversation.ts';
import { TooLateError } from '../model/errors.ts';
import type { HistoryEvent } from '../model/event.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { Millis } from '../model/time.ts';
import { unlessLate } from './unless-late.ts';

type Listener = (event: HistoryEvent) => void;

/**
 * Bounds the memory of a long run that never calls `mark`. At twice this number of events, the
 * proxy's events and the oldest events are dropped, so `next` no longer finds them.
 */
const KEPT_EVENTS = 50_000;

export class Watch {
  /**
   * The run so far, such as who holds the lock. It is updated with each event before any listener
   * is called.
   */
  run: RunState;
  #lineCount = 0;
  readonly #read: () => HistoryEvent[];
  readonly #listeners = new Set<Listener>();
  /**
   * Events that were read and not yet handled, in reverse order. A listener may call `look`, and
   * that inner call must go on in the order of the file.
   */
  #unread: HistoryEvent[] = [];
  /**
   * The events since the last call of `mark`. `next` searches them before it waits for new ones.
   */
  #sinceMark: HistoryEvent[] = [];

  /** `read` returns the events that were written since its last call. */
  constructor(read: () => HistoryEvent[], begin?: Begin) {
    this.#read = read;
    this.run = new RunState(begin);
  }

  /** From now on, `run` knows only these earlier events. The listeners stay. */
  beginAnew(begin: Begin, events: readonly HistoryEvent[]): void {
    this.run = new RunState(begin);
    this.#sinceMark = [];
    this.#lineCount = 0;
    for (const event of events) this.run.observe(event, ++this.#lineCount);
  }

  /** Reads new events. Must be called whenever a writer reports that it has written. */
  look(): void {
    this.#unread = this.#read().toReversed().concat(this.#unread);
    for (let event = this.#unread.pop(); event; event = this.#unread.pop()) {
      if (this.#sinceMark.length >= 2 * KEPT_EVENTS) {
        this.#sinceMark = this.#sinceMark
          .filter(({ writer }) => writer !== PROXY)
          .slice(-KEPT_EVENTS);
      }
      this.#sinceMark.push(event);
      this.run.observe(event, ++this.#lineCount);
      for (const listener of this.#listeners) listener(event);
    }
  }

  /** Calls `listener` with every new event, until the returned function is called. */
  onEvent(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Events so far no longer count for `next`. */
  mark(): void {
    this.look();
    this.#sinceMark = [];
  }

  /**
   * Waits for a condition that only an event can make true, and moves the mark.
   * @returns whether it has come true within the limit
   */
  async until(condition: () => boolean, limit: Millis, signal: AbortSignal): Promise<boolean> {
    this.mark();
    if (condition()) return true;
    return (await unlessLate(this.next(condition, limit, signal), undefined, signal)) !== undefined;
  }

  /**
   * Resolves with the first event since the mark for which `wanted` is true. `wanted` is called
   * once for each event, in order, so it may keep a count of them.
   * @throws TooLateError after `limit`
   */
  async next(
    wanted: (event: HistoryEvent) => boolean,
    limit: Millis,
    signal: AbortSignal,
  ): Promise<HistoryEvent> {
    signal.throwIfAborted();
    this.look();
    const earlier = this.#sinceMark.find(wanted);
    if (earlier) return earlier;
    return new Promise((resolve, reject) => {
      const finish = (end: () => void): void => {
        stopListening();
        clearTimeout(timer);
        signal.removeEventListener('abort', abort);
        end();
      };
      const abort = (): void => finish(() => reject(signal.reason));
      const stopListening = this.onEvent((event) => {
        if (wanted(event)) finish(() => resolve(event));
      });
      const onTimeout = (): void => {
        this.look(); // an event may have been written, and not been reported yet
        finish(() => reject(new TooLateError(`not seen within ${limit} ms`)));
      };
      const timer = setTimeout(onTimeout, limit);
      signal.addEventListener('abort', abort, { once: true });
    });
  }
}
