/**
 * The interface of all checkers. A checker subscribes to the events that it needs, as in
 * `on = { 'ok acquire': …, closed: … }`, and gives its result after the last line.
 *
 * Checkers are pure, with no clock and no I/O, so the same history always gets the same verdict.
 */
import type { Grant } from '../../history/grant.ts';
import type { Hold } from '../../history/hold.ts';
import type { InvokedOperation } from '../../history/pending-operations.ts';
import type { EventOf, HistoryEvent, OperationKind } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, CompleteCheckResult } from '../../model/verdict.ts';

/**
 * The lines of an operation such as an acquire: its start (`invoke`), and then its success, its
 * failure, or `info` if the outcome is unknown.
 */
export type OperationStage = 'invoke' | 'ok' | 'fail' | 'info';

/** The type of a line; for lines of operations also the operation, such as `ok release`. */
type LineKind =
  Exclude<HistoryEvent['type'], OperationStage> | `${OperationStage} ${OperationKind}`;

type LineOf<K extends LineKind> = K extends `${infer T extends OperationStage} ${string}`
  ? EventOf<T>
  : K extends HistoryEvent['type']
    ? EventOf<K>
    : never;

/** `line`: the number of the line, from 1. The run's state already includes this line. */
type Handler<T> = (subject: T, line: number) => void;

/**
 * The subscriptions of a checker. Besides kinds of line, it can subscribe to what a line changes,
 * such as the start of a hold. Handlers of changes are called before the handler of the line
 * itself, and `closed` is called before `opened`.
 */
export type Handlers = { readonly [K in LineKind]?: Handler<LineOf<K>> } & {
  /** A hold has ended. */
  readonly closed?: Handler<Hold>;
  /** A hold has begun. */
  readonly opened?: Handler<Hold>;
  readonly granted?: Handler<Grant>;
  /**
   * Dispatched after the last line, for each operation without an outcome. Open holds are
   * dispatched as `closed` then.
   */
  readonly unanswered?: Handler<InvokedOperation>;
};

/** Joins the handlers of a check's parts. For each line they are called in this order. */
export const inOrder = (...parts: readonly Handlers[]): Handlers => {
  const joined: Record<string, Handler<never>> = {};
  for (const [kind, handler] of parts.flatMap((part) => Object.entries<Handler<never>>(part))) {
    const earlier = joined[kind];
    joined[kind] = (subject, line) => {
      earlier?.(subject, line);
      handler(subject, line);
    };
  }
  return joined;
};

export interface Checker {
  readonly name: CheckResult['name'];
  /** The handlers are called in the order of the history's lines. */
  readonly on: Handlers;
  /**
   * Called once, after the last line. `lastAt`: the time of that line. `before`: the results of the
   * checks before this one in the catalogue.
   */
  conclude(lastAt: Nanos, before: readonly CheckResult[]): CompleteCheckResult;
}
