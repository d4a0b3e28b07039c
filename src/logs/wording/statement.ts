/**
 * The types for what a log message says about a lock. For example, `worker-2 acquired lock orders`
 * has a statement with the change `enter` and the key `orders`. Statements are found by plain
 * wording, by the templates of known programs, or by the user's own patterns.
 */

/**
 * What a message says happened.
 * - `enter`, `exit`: a hold begins or ends.
 * - `holds`: the worker has the lock now, even if the log lacks its `enter`.
 * - `inside`: a worker that entered earlier is still at work.
 * - `outside`: the worker does not have the lock now. An earlier hold ended at an unknown time.
 * - `refused`: the worker asked for the lock in vain.
 */
export type LoggedChange = 'enter' | 'exit' | 'holds' | 'inside' | 'outside' | 'refused';

/** A part of a text, from the offset `from` up to but not including `to`. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Statement extends Span {
  /** Absent if the words are known to change nothing. */
  readonly change?: LoggedChange;
  /** The words have no noun for a lock: `acquired orders` may mean anything. */
  readonly isVague?: true;
  /** The name of the lock. */
  readonly key?: string;
  /** A second name, as in `lock 7f3a acquired for orders`. */
  readonly otherKey?: string;
  /** The name with the words after it, as in `acquired the lock for order 4711`. */
  readonly wholeKey?: string;
  /** The name may be that of a kind of lock: `acquired shipping lock`. */
  readonly isKind?: true;
  /** It is about leadership, and does not say by which lock. */
  readonly isLeading?: true;
  /** An exit that a worker without the lock may also log, such as a release that failed. */
  readonly isIfHeld?: true;
  /** An exit after which the job may run again. */
  readonly hasFailed?: true;
  /** The name of the known program, such as Patroni, whose template matched. */
  readonly source?: string;
  /** The values of that template's other slots, such as `who`. */
  readonly slots?: Readonly<Record<string, string>>;
}

export type FindStatement = (message: string) => Statement | undefined;
