/**
 * The interface of all checkers. A checker reads the finished timeline. If it needs lines that the
 * timeline does not keep, it subscribes to them, as in `on = { 'ok acquire': …, fault: … }`.
 *
 * Checkers are pure, with no clock and no I/O, so the same history always gets the same verdict.
 */
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import type { OperationKind } from '../../model/stored/contender-lines.ts';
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

export type Handlers = { readonly [K in LineKind]?: Handler<LineOf<K>> };

/** A check reports no more findings, so that a badly broken lock gets no huge result. */
export const MOST_FINDINGS = 100;

export interface Checker {
  readonly name: CheckResult['name'];
  /** A check with several parts has a list, whose handlers see each line in that order. */
  readonly on?: Handlers | Handlers[];
  /**
   * Called once, after the last line. `lastAt`: the time of that line. `before`: the results of the
   * checks before this one in the catalogue.
   */
  conclude(lastAt: Nanos, before: readonly CheckResult[]): CompleteCheckResult;
}
