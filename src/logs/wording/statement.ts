/** What a line says about a lock. */

/**
 * `holds`: the worker has the lock now, even if the log lacks its entry. `inside`: a worker that
 * entered earlier is still at work. `outside`: the worker does not have the lock now. An earlier
 * hold ended at an unknown time. `refused`: it asked for the lock in vain.
 */
export type LoggedChange = 'enter' | 'exit' | 'holds' | 'inside' | 'outside' | 'refused';

export interface Span {
  readonly from: number;
  readonly to: number;
}

/** The part of a message that is about a lock. */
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
  /** The known source whose message it is, and the other slots of that message. */
  readonly source?: string;
  readonly slots?: Readonly<Record<string, string>>;
}

export type FindStatement = (message: string) => Statement | undefined;
