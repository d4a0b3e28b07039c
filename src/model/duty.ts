/** The types for a breach, and for the lines of the history that prove it. */

import type { BreachName } from './failures.ts';
import type { WorkHarm } from './harm.ts';
import type { Nanos } from './time.ts';

/**
 * The part that a query plays in a bug. The `write` does the harm, and the `read` is the one whose
 * outdated result led to that write.
 */
export type DecidingPart = 'read' | 'write';

/** One line of a proof, such as `3.51 s  c1 → redis-1  DEL orders  1, and the key was c2's`. */
export interface ProofLine {
  readonly at: Nanos;
  /** Its line in the history. */
  readonly line: number;
  /** A contender, a server, or `test`. */
  readonly actor: string;
  /**
   * The server to which a query was sent. Absent for an event, such as `enters` or
   * `orders expires`.
   */
  readonly node?: string;
  /** The query, or the event. */
  readonly text: string;
  /** The reply, and what the query did. */
  readonly outcome?: string;
  /** Set on the lines that reports highlight. A proof need not have any, as when a job is lost. */
  readonly decides?: DecidingPart;
  /** When the query took effect, and when its reply was delivered, if the history has that. */
  readonly arrivedAt?: Nanos;
  readonly answeredAt?: Nanos;
}

export interface DifferenceRow {
  /** Such as `replies`, `orders.state` or `payments`. */
  readonly what: string;
  /** Such as `200, 409` or `1 new row`. It has a row's value only with `--show-values`. */
  readonly inTurn: string;
  readonly atOnce: string;
}

/** The two cells of a row whose values differ, but must stay hidden without `--show-values`. */
export const HIDDEN_VALUES = ['one value', 'another value'] as const;

/** The cell of a column in which no generated value occurs twice. */
export const ALL_DIFFERENT = 'all different';

/** A number to which each request adds its own amount, whichever comes first. */
export interface Counter {
  readonly what: string;
  /** Such as `+ 1` or `- ?`. It has an amount other than 1 only with `--show-values`. */
  readonly change: string;
  /** It is a field within a key of Redis. */
  readonly isField?: true;
}

/**
 * What their values show about columns and keys, which are named as in `DifferenceRow.what`. The
 * optional lists need a race without a fault, and both serial orders.
 */
export interface ColumnTraits {
  /** In these, the requests only move a time with the clock. */
  readonly timestamps: readonly string[];
  /** The counters that have lost a step. */
  readonly counters?: readonly Counter[];
  /** Only one of the requests changes these, and the race has left them with their old values. */
  readonly writtenBack?: readonly string[];
  /** Both requests change these, in the same row. */
  readonly contested?: readonly string[];
}

/**
 * The serial check's table. It compares the result of overlapping requests (`atOnce`) with the most
 * similar result of sending them one after the other (`inTurn`).
 */
export interface Difference {
  readonly rows: readonly DifferenceRow[];
  /** The result in `atOnce` came with a fault, such as a pause or a lost reply. */
  readonly hasFault?: true;
  /** The names of the requests, in the order that gave `inTurn`. */
  readonly order: readonly string[];
  /** The values of `--ignore` that would accept it, such as `column:orders.views`. May be empty. */
  readonly ignorable: readonly string[];
  /** Absent if they are unknown. */
  readonly traits?: ColumnTraits;
}

/** A line of code that was running when a query was sent. */
export interface CodeFrame {
  /** Relative to the project. With `isOutside`, it usually begins with the name of a package. */
  readonly file: string;
  readonly line: number;
  readonly function?: string;
  /** It is none of the project's files, but belongs to an installed package, for example. */
  readonly isOutside?: true;
}

/** Where the application sends the marked queries of a race. */
export interface CodeLocation {
  /** Those of the stale read, or of the only marked query. At most three, the innermost first. */
  readonly frames: readonly CodeFrame[];
  /** The same for the write that depends on that read. */
  readonly write?: readonly CodeFrame[];
  /**
   * The line to edit, or the lines of the read and of the write if one function has both. The
   * default is the first of `frames`.
   */
  readonly edit?: readonly CodeFrame[];
  /** This sentence says why there are no frames, or how to get better ones. */
  readonly hint?: string;
}

/** The queries and events that show a finding. */
export interface Proof {
  /** Sorted by time, and short enough to be shown in full. */
  readonly proof: readonly ProofLine[];
  /** The start of the workload, from which reports count the proof's times. */
  readonly zero?: Nanos;
}

/** How a finding about the data appears in a list of findings. */
export interface FindingLabel {
  /** Such as `race-7f3a`. It stays the same from test to test. */
  readonly id: string;
  /** A wider id, which a race shares with other mistakes on the same tables. */
  readonly alias?: string;
  /** What happens to the data. */
  readonly title: string;
  /** Set for a warning that has seen harm to confirmed work, although it names no bug. */
  readonly harm?: WorkHarm;
  /** An effect is lost or doubled. Such findings come first. */
  readonly isGrave?: true;
  /** Nothing but a timestamp goes wrong. Such bugs come last. */
  readonly isOnlyTimestamp?: true;
}

/** A broken duty, as it is stored in a finding. */
export interface Breach extends Proof {
  readonly name: BreachName;
  /** Only the finding of a trial of the data has one. */
  readonly label?: FindingLabel;
  /** Replaces the usual title where the proof names the mistake more closely. */
  readonly title?: string;
  /**
   * A shorter account of what happened, without the part of the finding's text that the proof shows
   * anyway.
   */
  readonly summary?: string;
  /** What to change. It follows from the proof, and fits the servers. */
  readonly advice: string;
  /** The last line of the history that shows the same breach again. Only the first has a proof. */
  readonly recursUntil?: number;
  /** Set if the serial check has found it. Reports show this before the proof. */
  readonly difference?: Difference;
  /** Only a race whose cause is known has it. */
  readonly code?: CodeLocation;
}
