/**
 * What the command `test` knows beside the results of its runs: the user's rules, and how much of
 * the planned work has an answer. These facts are stored in the JSON report. The exit code follows
 * from them and the runs alone, so `merge` and `report` come to the same answer later.
 *
 * A trial injects one fault at one request, and has an answer if it clearly passed or failed. The
 * sweep is the series of trials that tries each fault at each request of the lock. Other trials
 * interrupt one call of the application, and then check the user's invariants, the conditions that
 * the data must always meet.
 */

/**
 * `testFactsSchema` must have the same fields. The type is not derived from it, since the package's
 * declarations must not import zod.
 */
export interface TestFacts {
  /** The questions of `--require`, such as `holder-paused`, which the lock must survive. */
  readonly required: readonly string[];
  /** The bugs of `--ignore`, which do not fail the test. */
  readonly ignored: readonly string[];
  /** The scenarios that a correct lock of this kind fails only in some runs. */
  readonly occasional: readonly string[];
  /** The scenarios that have no result, since the test ended early. */
  readonly unfinished: readonly string[];
  readonly isOutOfTime: boolean;
  /** The scenario that showed a bug without a fault, which ended the test. */
  readonly endedBy?: string;
  /** Present if the command has an invariant. */
  readonly data?: DataFacts;
  readonly sweep: {
    /** How many requests of the lock get faults. */
    readonly requests: number;
    /** Further requests of the lock, which got no faults. */
    readonly leftOut?: number;
    readonly trials: number;
    /** How many of the planned trials have an answer. */
    readonly tried: number;
    /** Why the sweep did not begin, or why its last trial without an answer has none. */
    readonly doubt?: string;
    /** Why the sweep does not apply to this lock. */
    readonly skipped?: string;
  };
}

/** The trials of the user's data under one kind of fault. */
export interface DataFaultFacts {
  readonly trials: number;
  /** The trials after which every invariant held. */
  readonly held: number;
  /** A trial has broken an invariant, and did so again when it was repeated. */
  readonly isBroken?: true;
  /**
   * The number of trials without an answer. It is stored only if a trial found a bug that
   * `--ignore` names. The trials then go on, and the other fields do not say how many found that
   * bug. Read it through `trialsLeftIn`.
   */
  readonly left?: number;
  /**
   * Why this fault was not tried. If the fault does not apply, `trials` is 0. If the test itself
   * failed to prepare it, `trials` has the planned number, and all of them lack an answer.
   */
  readonly skipped?: string;
}

/**
 * The trials without an answer. A bug that is not ignored settles the fault, so none are left then.
 */
export const trialsLeftIn = ({ trials, held, isBroken, left }: DataFaultFacts): number =>
  left ?? (isBroken ? 0 : trials - held);

/** A failure of an invariant that was seen, but not confirmed. It keeps the test from passing. */
export interface SeenOnce {
  readonly trial: string;
  /** What the invariant printed, such as `false, orders = 2`. */
  readonly output: string;
  /** Why it is not confirmed, as a clause. */
  readonly why: string;
  /** The run folder with its evidence. */
  readonly folder: string;
}

export interface DataFacts {
  /** The requests of one call. It is 0 if the invariants were only checked after each scenario. */
  readonly requests: number;
  /** By the name of the fault, such as `race` or `pause`. */
  readonly faults: Readonly<Record<string, DataFaultFacts>>;
  /** Set if the calls show neither a lock nor jobs, so that a report should not speak of any. */
  readonly showsNoLock?: true;
  /** How many trials were not planned, because a call has too many requests. */
  readonly leftOut?: number;
  /** The milliseconds for which calls were held back, to pass the application's own timeouts. */
  readonly heldFor?: number;
  readonly seenOnce?: readonly SeenOnce[];
  /** Remarks on the invariants or the application, which fail nothing. */
  readonly warnings?: readonly string[];
  /** Why trials have no answer. */
  readonly doubt?: string;
  /**
   * The milliseconds for which no other instance took over the work that a killed one had claimed.
   */
  readonly claimKeptFor?: number;
  /** Why the lock itself was not tested. */
  readonly withoutLock?: string;
  /** Why the test could not follow the lock. */
  readonly lockError?: string;
  /** The options that `run --replay` needs to repeat a finding. */
  readonly replayOptions?: readonly string[];
}

/** Stands in `unfinished` if the test ended before it had chosen its scenarios. */
export const ALL_SCENARIOS = 'the scenarios';

export const hasEndedEarly = (facts: TestFacts | undefined): boolean =>
  facts?.isOutOfTime === true || facts?.endedBy !== undefined;

/**
 * A finding of the sweep is a run whose scenario is named with this prefix and the name of its
 * trial.
 */
export const SWEEP_PREFIX = 'sweep/';
/** The same for a finding in the data. */
export const DATA_PREFIX = 'data/';
