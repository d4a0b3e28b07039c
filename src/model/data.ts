/**
 * The test of an application's data. One request of a call is held back while a rival makes the
 * same call, and the user's invariant judges the outcome.
 */

import type { QuestionId } from './question.ts';
import type { Millis, Nanos } from './time.ts';

/** The name of the server of `--data`. */
export const DATA_NODE = 'data';

/** The databases that `--data` takes by name. Any other value is a start command. */
export const DATABASES = ['postgresql', 'mysql'] as const;
export type Database = (typeof DATABASES)[number];

/** How long a false invariant may take to come true, unless `--settle` says otherwise. */
export const DEFAULT_SETTLE: Millis = 3_000;
export const LONGEST_SETTLE: Millis = 300_000;

/** What happens to the copy whose request is held, and the questions that this answers. */
export const DATA_FAULTS = {
  race: [],
  pause: ['holder-paused'],
  kill: ['holder-dies'],
  delay: ['long-work', 'slow-request'],
  cut: ['holder-cut-off'],
  restart: ['server-restart'],
  'clock-jump': ['clock-jump'],
  failover: ['failover'],
} as const satisfies Readonly<Record<string, readonly QuestionId[]>>;
export type DataFault = keyof typeof DATA_FAULTS;
export const DATA_FAULT_NAMES = Object.keys(DATA_FAULTS) as DataFault[];

export const isServerFault = (fault: string): boolean =>
  fault === 'restart' || fault === 'clock-jump' || fault === 'failover';

/** A request of a call, described so that a trap finds it in the next call. */
export interface CallRequest {
  readonly node: string;
  readonly shape: string;
  /** Which of the call's requests of this shape it is, from 1. */
  readonly count: number;
  /**
   * Background work commits too. So a commit is found through the last statement of its
   * transaction, and this is the commit's own shape.
   */
  readonly followedBy?: string;
  /** The key families on which idle copies send requests, and this one does not. */
  readonly notOn?: readonly string[];
  /** It may change data. */
  readonly writes?: true;
}

/** The part of a trial that is about the data. */
export interface DataTrial {
  /** `learn`: the calls are made in turn, and show their requests. */
  readonly fault: DataFault | 'learn';
  /**
   * Without it, the fault comes between two calls. That shows whether the fault itself destroys
   * data.
   */
  readonly at?: CallRequest;
  /** How long a rival that is kept out goes on trying. */
  readonly patience?: Millis;
}

/**
 * What calls in turn have shown. A *signature* stands for a request with its kind of reply: see
 * history/call-requests.ts.
 */
export interface CallProfile {
  /** Empty if the test cannot tell one call from the next. */
  readonly requests: readonly CallRequest[];
  /** The signatures of a call on the data of `--setup`. */
  readonly first: readonly string[];
  /** The signatures of the call after it. */
  readonly second: readonly string[];
  /** The second call changes data too. A voucher's does not. */
  readonly repeats: boolean;
  /** The signatures of idle copies. */
  readonly background: readonly string[];
  /** The key families of those requests. The same command on another key belongs to a call. */
  readonly idleKeys?: readonly string[];
  /** The longest time between two requests of a call. */
  readonly gap: Millis;
  /** The work goes on after the reply, perhaps in another copy. */
  readonly isAsync: boolean;
  /** The invariant came true only some time after a call. */
  readonly lags?: true;
  /** The data can be restored under running copies. Otherwise each trial needs fresh servers. */
  readonly restores: boolean;
  /** The request with which each round of a self-driven application begins. */
  readonly loop?: CallRequest;
  /** The invariant also holds while a self-driven copy works. */
  readonly isSteady?: true;
  /** The call takes a lock that its requests show. */
  readonly locks?: true;
  /** The longest time to live of such a lock. */
  readonly lease?: Millis;
}

/** A copy begins or ends a call. */
export interface CallLine {
  readonly type: 'call';
  readonly step: string;
  readonly copy: string;
  readonly state: 'begins' | 'ends';
}

/** Written when both calls of a trial have ended. */
export interface RaceLine {
  readonly type: 'race';
  readonly step: string;
  readonly fault: DataFault;
  /** The `id` of the held request. */
  readonly request: number;
  readonly rival: string;
  /** When the first call began, and when its request was let go. */
  readonly from: Nanos;
  readonly releasedAt: Nanos;
  /** The server at which the rival's first try stopped. Absent if nothing kept it out. */
  readonly barrier?: string;
  /** That try was a usual call that finds its work done. */
  readonly foundDone?: true;
  /** The rival got past the barrier while the request was held, after this time. */
  readonly enteredAfter?: Millis;
  /** The first call has made all its writes. */
  readonly isComplete: boolean;
}

/** `control`: a broken trial's calls, made again in turn. `run`: a scenario. */
export const VERIFY_MOMENTS = ['setup', 'turns', 'trial', 'control', 'run'] as const;
export const VERIFY_RESULTS = ['holds', 'broken', 'error'] as const;

/** The last answer of one invariant. `error`: the verifier could not run. */
export interface VerifyLine {
  readonly type: 'verify';
  readonly step: string;
  readonly after: (typeof VERIFY_MOMENTS)[number];
  readonly invariant: string;
  readonly result: (typeof VERIFY_RESULTS)[number];
  readonly output: string;
}

export interface ProfileLine {
  readonly type: 'call-profile';
  readonly profile: CallProfile;
}

export type DataLine = CallLine | RaceLine | VerifyLine | ProfileLine;

/** The scenario of the first run of a command with an invariant. */
export const CALLS_IN_TURN = 'calls-in-turn';

/** Why other faults have no answer. */
export const RACE_FIRST = 'a race already breaks the data';
