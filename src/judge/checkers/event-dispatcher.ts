/**
 * Feeds the history of a run to the checkers. For each line, it first updates the shared
 * `RunState`, and then calls the handlers that subscribed to that kind of line.
 */
import type { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from './checker.ts';

interface Subscription {
  handle: (subject: unknown, line: number) => void;
  readonly onError: (error: unknown) => void;
}

const rethrow = (error: unknown): never => {
  throw error;
};

export class EventDispatcher {
  readonly #run: RunState;
  /** By kind of line, such as `ok acquire` or `fault`. */
  readonly #subscriptions = new Map<string, Subscription[]>();
  /** The time of the last line. */
  lastAt: Nanos = 0;

  constructor(run: RunState) {
    this.#run = run;
  }

  /**
   * Subscribes these handlers. If one of them throws, `onError` is called, and none of them is
   * called again.
   */
  add(handlers: Handlers, onError: (error: unknown) => void = rethrow): void {
    const subscriptions: Subscription[] = [];
    const unsubscribe = (error: unknown): void => {
      for (const subscription of subscriptions) subscription.handle = () => {};
      onError(error);
    };
    for (const [kind, handler] of Object.entries(handlers)) {
      const subscription: Subscription = {
        handle: handler as Subscription['handle'],
        onError: unsubscribe,
      };
      subscriptions.push(subscription);
      this.#subscriptions.getOrInsert(kind, []).push(subscription);
    }
  }

  /** `line`: the number of the event's line, from 1. */
  dispatch(event: HistoryEvent, line: number): void {
    this.lastAt = event.at;
    this.#run.observe(event, line);
    const isOperation = 'f' in event;
    this.#call(isOperation ? `${event.type} ${event.f}` : event.type, event, line);
  }

  /** Call it after the last line. */
  end(): void {
    this.#run.finish(this.lastAt);
  }

  #call(kind: string, subject: unknown, line: number): void {
    for (const subscription of this.#subscriptions.get(kind) ?? []) {
      try {
        subscription.handle(subject, line);
      } catch (error) {
        subscription.onError(error);
      }
    }
  }
}
