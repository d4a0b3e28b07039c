/**
 * What the command `test` knows beside its runs. Its exit code follows from both, so `merge` and
 * `report` come to the same answer.
 */

/**
 * `testFactsSchema` describes each field. The type is not derived from it, since the package's
 * declarations must not import zod.
 */
export interface TestFacts {
  readonly required: readonly string[];
  readonly ignored: readonly string[];
  readonly occasional: readonly string[];
  readonly unfinished: readonly string[];
  readonly isOutOfTime: boolean;
  readonly endedBy?: string;
  readonly data?: DataFacts;
  readonly sweep: {
    readonly requests: number;
    readonly leftOut?: number;
    readonly trials: number;
    readonly tried: number;
    readonly doubt?: string;
    readonly skipped?: string;
  };
}

export interface DataFaultFacts {
  readonly trials: number;
  readonly held: number;
  readonly isBroken?: true;
  /**
   * The number of trials without an answer. It is stored only after an ignored bug, where it does
   * not follow from the other fields. Read it through `trialsLeftIn`.
   */
  readonly left?: number;
  readonly skipped?: string;
}

/** The trials without an answer. A fault needs no more of them after a bug that is not ignored. */
export const trialsLeftIn = ({ trials, held, isBroken, left }: DataFaultFacts): number =>
  left ?? (isBroken ? 0 : trials - held);

export interface DataFacts {
  readonly requests: number;
  readonly faults: Readonly<Record<string, DataFaultFacts>>;
  readonly doubt?: string;
  readonly claimKeptFor?: number;
  readonly withoutLock?: string;
  readonly lockError?: string;
  readonly replayOptions?: readonly string[];
}

/** Stands in `unfinished` if the test ended before it had chosen its scenarios. */
export const ALL_SCENARIOS = 'the scenarios';

export const hasEndedEarly = (facts: TestFacts | undefined): boolean =>
  facts?.isOutOfTime === true || facts?.endedBy !== undefined;

/** A find of the sweep is a run whose scenario has this prefix, and then the name of its trial. */
export const SWEEP_PREFIX = 'sweep/';
/** The same for the runs of the data. */
export const DATA_PREFIX = 'data/';
