/** How a trial of the data has come out. */

import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { ForgottenKeys, SerialFacts } from '../../../../model/stored/data-facts.ts';
import type { JobFate, RaceLine } from '../../../../model/stored/data-lines.ts';
import type { Millis } from '../../../../model/time.ts';
import type { RaceTrace } from '../../play/rounds/trace.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';
import type { QueryOfTrial } from '../code-lines/locate-code.ts';
import type { UpdatedField } from '../serial/updated-fields.ts';
import type { TrialWarning } from './trial-warnings.ts';

/** What a trial `lost-write` that has passed adds to the row of its situation. */
export interface FailoverMarks {
  /** One of the warnings is about confirmed work that the failover has lost. */
  readonly losesWork?: true;
  /** One of them is about confirmed work that was not done after this time. */
  readonly lateAfter?: Millis;
  readonly forgottenKeys?: ForgottenKeys;
  /** The request has stored nothing on the server whose replica lagged. */
  readonly hadNothingToForget?: true;
}

export type TrialOutcome = {
  /** What the two calls did. Undefined in a control, and if the held query was never let go. */
  readonly race?: RaceLine | undefined;
  /** Only a race of two instances with a held query has one. */
  readonly trace?: RaceTrace | undefined;
  /** What the serial check has left out, or could not judge. Undefined if it is off. */
  readonly serial?: SerialFacts | undefined;
} & (
  | (FailoverMarks & {
      readonly result: 'holds';
      readonly warnings?: readonly TrialWarning[];
      /** One of the warnings is about a call to the work address which has taken effect again. */
      readonly hasRepeat?: true;
      /** Where a further trial should hold the rival back too. */
      readonly rivalPlaces?: readonly CallQuery[];
    })
  | {
      readonly result: 'broken';
      /** What the failed check printed, such as `false, orders = 2`. */
      readonly output: string;
      /** What has gone wrong: the columns and tables that differ, and the invariant that failed. */
      readonly harm: readonly string[];
      /**
       * The data that ends differently if the rival comes first. Only the serial check knows it.
       */
      readonly dependentData?: readonly string[] | undefined;
      /** The part of the harm that only moves with the clock. */
      readonly timestamps?: readonly string[] | undefined;
      /** What the held request updates when it runs alone. Only the serial check knows it. */
      readonly updated?: readonly UpdatedField[] | undefined;
      /** No invariant has failed, but only the serial check. */
      readonly isSerial?: true;
      /** What differs from each serial order. `harm` is only about the nearest order. */
      readonly harmByOrder?: readonly (readonly string[])[] | undefined;
      /** The failure may come from two random values that happened to be equal. */
      readonly mayBeChance?: true | undefined;
      /** The judge's name for the failure, such as `data:race`. Undefined in a control. */
      readonly bug: string | undefined;
      /** The id that the judge will give to its finding. */
      readonly id?: string | undefined;
      readonly alias?: string | undefined;
      /** The read that the judge will mark without further experiments, if it is a usual one. */
      readonly staleRead?: QueryOfTrial | undefined;
      /** Work of earlier calls may have reached the check's tables after the restore. */
      readonly isRestoreInDoubt?: boolean;
      /** The calls that were made since the data was fresh, in order. */
      readonly calls: readonly PlannedCall[];
    }
  /** Not every call sends this query, so there is nothing to try. */
  | { readonly result: 'absent'; readonly why: string }
  /** The job was still waiting to be done again. Another try would only wait as long. */
  | { readonly result: 'unfinished-job'; readonly why: string; readonly job: JobFate }
  /**
   * There is no answer. With `isVacuous`, the checks passed, but the calls have not tested them.
   * With `spoilsRun`, later trials need fresh servers and instances. With `hasAged`, a recorded
   * request has begun to make a further write, which the samples lacked. With `isUnprepared`, the
   * command of `--prepare` has failed.
   */
  | {
      readonly result: 'open';
      readonly why: string;
      readonly isVacuous?: true;
      readonly spoilsRun?: true;
      readonly hasAged?: true;
      readonly isUnprepared?: true;
    }
);
