/** What the steps that learn a service's requests work with, and what they hand on. */

import type { Exchange } from '../../../../history/traffic.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Calls, FinishedCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import type { PreparedState } from '../../service/calls/prepared-state.ts';
import type { DataChanges } from './data-changes.ts';

/** What is known of an application before any call. */
export const EMPTY_PROFILE: CallProfile = {
  requests: [],
  first: [],
  second: [],
  repeats: false,
  background: [],
  gap: 0,
  isAsync: false,
  restores: false,
};

export interface Learning {
  readonly bed: DataBed;
  readonly calls: Calls;
  readonly changes: DataChanges;
  /** The first prepared state of each preparation, by its commands. */
  readonly states: Map<string | undefined, PreparedState>;
  readonly step: string;
  /** See `Director`. */
  readonly onSlowLearning?: (() => void) | undefined;
}

export interface LearnedRequest {
  /** Its position among the requests of the test. */
  readonly index: number;
  readonly profile: CallProfile;
  /** Its first call on the data of `--setup`. */
  readonly first: FinishedCall;
  /** Whether that call has changed the data. Undefined if the test cannot tell. */
  readonly hasChangedData: boolean | undefined;
  /** What its calls have sent to the servers, also on other data. */
  readonly sent: readonly Exchange[];
  /** The request changes nothing by itself: it only reads, or needs another request first. */
  readonly isIdle?: true;
}
