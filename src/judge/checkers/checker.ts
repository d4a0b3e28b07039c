/**
 * The interface of all checkers: handlers for lines and for the changes they cause, and one result
 * at the end. Checkers are pure: no clock, no I/O.
 */
import type { Grant, Hold, InvokedOperation } from '../../history/holds.ts';
import type { AcquireWait } from '../../history/pending-acquires.ts';
import type { EventOf, HistoryEvent, OperationKind } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, CompleteCheckResult } from '../../model/verdict.ts';

/** The types of an operation's lines: its start, and its possible outcomes. */
export type OperationStage = 'invoke' | 'ok' | 'fail' | 'info';

/** The type of a line; for lines of operations also the operation, such as `ok release`. */
type LineKind =
  | Exclude<HistoryEvent['type'], OperationStage>
  | `${OperationStage} ${OperationKind}`;

type LineOf<K extends LineKind> = K extends `${infer T extends OperationStage} ${string}`
  ? EventOf<T>
  : K extends HistoryEvent['type']
    ? EventOf<K>
    : never;

/** `line`: the number of the line, from 1. The run's state already includes this line. */
type Handler<T> = (subject: T, line: number) => void;

/**
 * Handlers of changes are called before the handler of the line itself; `closed` comes before
 * `opened`.
 */
export type Handlers = { readonly [K in LineKind]?: Handler<LineOf<K>> } & {
  readonly closed?: Handler<Hold>;
  readonly opened?: Handler<Hold>;
  readonly granted?: Handler<Grant>;
  /**
   * A contender stopped waiting for a lock. Waits that the file leaves open are dispatched after
   * the last line.
   */
  readonly waited?: Handler<AcquireWait>;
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
  /** Called in file order. */
  readonly on: Handlers;
  /**
   * Called once, after the last line. `lastAt`: the time of that line. `before`: the results of the
   * checks before this one in the catalogue.
   */
  conclude(lastAt: Nanos, before: readonly CheckResult[]): CompleteCheckResult;
}
