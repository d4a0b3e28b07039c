/**
 * Feeds the history of a run to the checkers. For each line, it first updates the shared
 * `RunState`, and then calls the handlers that subscribed to that kind of line.
 */
import type { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from './checker.ts';

type Handler = (event: HistoryEvent, line: number) => void;

export class EventDispatcher {
  readonly #run: RunState;
  /** By kind of line, such as `ok acquire` or `fault`. */
  readonly #subscriptions = new Map<string, Handler[]>();
  /** The time of the last line. */
  lastAt: Nanos = 0;

  constructor(run: RunState) {
    this.#run = run;
  }

  add(handlers: Handlers): void {
    for (const [kind, handler] of Object.entries(handlers)) {
      this.#subscriptions.getOrInsert(kind, []).push(handler as Handler);
    }
  }

  /** `line`: the number of the event's line, from 1. */
  dispatch(event: HistoryEvent, line: number): void {
    this.lastAt = event.at;
    this.#run.observe(event, line);
    const kind = 'f' in event ? `${event.type} ${event.f}` : event.type;
    for (const handle of this.#subscriptions.get(kind) ?? []) handle(event, line);
  }

  /** Call it after the last line. */
  end(): void {
    this.#run.finish(this.lastAt);
  }
}
