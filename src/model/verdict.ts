/**
 * The types for the result of a run. The judge applies several checks, such as `mutual-exclusion`,
 * to the run's history. Each check gives a `CheckResult` with its findings, and together they give
 * one verdict. These objects are stored in `result.json` and printed by `--json`, so their field
 * names are a public format.
 */

import type { StandaloneDatabase } from './data.ts';
import type { ViolationClass } from './expectation.ts';
import type { CheckName, PrecautionName } from './failures.ts';
import type { Harm } from './harm.ts';
import type { Asked } from './question.ts';
import type { Witness } from './service.ts';
import type { Breach, Proof, ProofLine } from './stored/breach.ts';
import type { RecoveryResult } from './stored/recovery-result.ts';
import type { Subject } from './subject.ts';
import type { Millis, Nanos } from './time.ts';

/**
 * The first of these that applies is the run's verdict.
 * - `violated`: a safety check failed.
 * - `unknown`: a check could not be made, or the history is damaged.
 * - `inconclusive`: the run did not test what it was meant to.
 * - `unavailable`: the lock stopped granting, or missed a threshold.
 * - `holds`: the lock passed.
 */
export type Verdict = 'violated' | 'unknown' | 'inconclusive' | 'unavailable' | 'holds';

/**
 * - `pass`: the check found nothing wrong.
 * - `fail`: it found a violation of safety or liveness.
 * - `inconclusive`: what it saw proves nothing either way.
 * - `unknown`: it could not be made.
 * - `info`: it only informs.
 */
export type CheckVerdict = 'pass' | 'fail' | 'inconclusive' | 'unknown' | 'info';

/** A line of a log. */
export interface Quote {
  /** The name of the log. */
  readonly file: string;
  readonly line: number;
  /** Empty if the line cannot be read again. */
  readonly text: string;
}

/** An error that a server kept returning. */
export interface RepeatedError {
  /** As the history has it, such as `NOSCRIPT` or `25006 read_only_sql_transaction`. */
  readonly error: string;
  readonly count: number;
  /** Only some of these queries were recorded, so the error came more often than `count`. */
  readonly isSample?: true;
  /** The instances that received this error. */
  readonly contenders: readonly string[];
  readonly from: Nanos;
  readonly to: Nanos;
  /** The first query of the kind that got it most often. */
  readonly example: ProofLine;
}

export type FaultTiming = 'before-faults' | 'after-faults';

/** The instance has sent no query of the lock since a hold that ended in this way. */
export type Onset = 'silent-after-loss' | 'silent-after-failed-work' | 'silent-after-work';

/** One thing that a check found, with its place in the history. */
export interface Finding {
  readonly check: CheckName;
  readonly class?: ViolationClass;
  /** In words, complete by itself. */
  readonly text: string;
  readonly key?: string;
  /** Contenders concerned, the earlier-granted first. */
  readonly contenders: readonly string[];
  /** Stretch of time concerned. */
  readonly from?: Nanos;
  readonly to?: Nanos;
  /** Line numbers in the history that show it, in order. */
  readonly lines: readonly number[];
  /** The text of those lines, if the finding comes from the logs of other programs. */
  readonly quotes?: readonly Quote[];
  /** Whether it counts against the lock. A finding that does not is still shown. */
  readonly counts: boolean;
  /** Why it does not count. */
  readonly why?: string;
  /** It happened between two holds that overlapped, and so belongs to their overlap. */
  readonly ofOverlap?: boolean;
  /**
   * Set if the finding fails no check, but the lock should not be reported as having survived. It
   * is a label for the summary, such as `job overdue`.
   */
  readonly caveat?: string;
  /** What the caveat has done to the user's work, unless their `--delivery` allows that. */
  readonly harm?: Harm;
  /**
   * No fault excuses it: it happened before the first one or would have happened without any, or
   * the program treated an error as a grant.
   */
  readonly withoutFault?: true;
  /**
   * Set if no fault acted while it came about.
   * - `before-faults`: it happened before the test provoked anything, or in a run that provoked
   *   nothing.
   * - `after-faults`: it began when the faults were over. It may still be a late effect of one.
   */
  readonly timing?: FaultTiming;
  /** How an instance came to block its lock, or to hang. */
  readonly onset?: Onset;
  /**
   * The rule that the lock broke, and the lines that prove it. This is always a bug, and never a
   * limit that all locks of its kind have.
   */
  readonly breach?: Breach;
  /**
   * Takes the place of `breach` for a warning, or for a failure that was seen once. Neither proves
   * a bug.
   */
  readonly notice?: Breach;
  /** The notice is of the second kind. */
  readonly isSeenOnce?: true;
  /**
   * The queries with which instances claimed the job, and the queries that a server kept answering
   * with an error. A finding with a `breach` has both kinds in its proof instead. A failure without
   * a named cause also has the faults, and each instance's last commands and last printed error.
   */
  readonly evidence?: Proof;
  /**
   * The errors that a server kept returning during a stall, or while a job was stuck or repeated.
   */
  readonly repeatedErrors?: readonly RepeatedError[];
}

/** The caveat of a lock or an instance that recovers, but only after its deadline. */
export const SLOW = 'slow';
/** The caveat of an instance that has ended by itself, and that the test has started again. */
export const RESTARTED = 'restarted';
/** The caveat of a standby that has ended while it waited for the lock, without any fault. */
export const GIVES_UP = 'standby gives up';

export const caveatsIn = (checks: readonly CheckResult[]): Finding[] =>
  checks.flatMap(({ findings }) => findings.filter(({ caveat }) => caveat));

/** What one check says of a history. */
export interface CheckResult {
  readonly name: CheckName;
  readonly verdict: CheckVerdict;
  /** Two short phrases for the report's line: what was measured, and its value. */
  readonly measured: { readonly what: string; readonly value: string };
  /** The measurements by name. `null`: there was nothing to measure. */
  readonly values: Readonly<Record<string, number | string | null>>;
  /**
   * The measurements by contender, or by step of the scenario, where the check tells them apart.
   */
  readonly by?: Readonly<Record<string, Readonly<Record<string, number | null>>>>;
  /**
   * `values` counts all findings. Only the first 100, and the longest of each class and key, are
   * kept here.
   */
  readonly findings: readonly Finding[];
}

/**
 * By check: the names of its `values` that thresholds and reports rely on. Such a value is `null`
 * if there was nothing to measure.
 */
interface Figures {
  readonly thresholds:
    | 'p50Millis'
    | 'p90Millis'
    | 'p95Millis'
    | 'p99Millis'
    | 'maxMillis'
    | 'successPercent'
    | 'grantsPerSecond';
  readonly grant: 'leastLeftMillis';
  readonly liveness:
    | 'longestRecoveryMillis'
    | 'longestWithoutGrantMillis'
    | 'longestWithoutHolderMillis';
  readonly 'lost-signal': 'longestMillis' | 'never' | 'told' | 'early';
  readonly coverage: 'grants' | 'attempts';
}

/** Addresses one such value, as in `['coverage', 'grants']`. */
export type Figure = {
  readonly [C in keyof Figures]: readonly [check: C, name: Figures[C]];
}[keyof Figures];

/** What a check returns: none of its figures may be missing. */
export type CompleteCheckResult = {
  readonly [C in CheckName]: CheckResult & {
    readonly name: C;
    readonly values: C extends keyof Figures
      ? Readonly<Record<Figures[C], number | null>>
      : unknown;
  };
}[CheckName];

/** Undefined where there is no such check, or nothing was measured. */
export const figureIn = (
  checks: readonly Pick<CheckResult, 'name' | 'values'>[],
  [check, name]: Figure,
): number | undefined => {
  const value = checks.find((result) => result.name === check)?.values[name];
  return typeof value === 'number' ? value : undefined;
};

/** One stage of a run, and how long it took. These are the report's first lines. */
export interface Phase {
  readonly name: 'topology' | 'workload' | 'faults' | 'checks' | 'removal';
  readonly ok: boolean;
  readonly summary: string;
  readonly took: Millis;
}

/** One of the runs behind a result, if the run was repeated. */
export interface RunAttempt {
  readonly seed: string;
  readonly verdict: Verdict;
  readonly folder: string;
  /** Holders overlapped, whether or not that counted. */
  readonly overlapped?: true;
  /** The factor for the times that the test was free to choose, since the machine was slow. */
  readonly stretch?: number;
}

/**
 * One run of one lock on one scenario. The same object is `result.json` and an entry of `--json`'s
 * `runs`.
 */
export interface RunResult {
  readonly scenario: string;
  readonly lock: string;
  readonly topology: string;
  /** The topology is `other`, but the server is this built-in database. */
  readonly on?: StandaloneDatabase;
  /** The server of `--data` in words, such as `PostgreSQL`. */
  readonly dataServer?: string;
  /** The servers of the user's compose file, by their products where those are known. */
  readonly composeServers?: readonly string[];
  /** What was tested, such as a lock or a worker. Absent for logs. */
  readonly subject?: Subject;
  /** Where the servers ran: `docker`, `local` or `external`. */
  readonly infra: string;
  readonly seed: string;
  /** 1, 2, … where a run is repeated. */
  readonly trial?: number;
  /**
   * The user's question that the run answers. Absent if it answers none, or if only the history was
   * read.
   */
  readonly asked?: Asked;
  /** Present if the run asks only whether each instance works again after a failover. */
  readonly recovery?: RecoveryResult;
  /** If the run broke off while its instances had long been idle: that, as a clause. */
  readonly seenAtEnd?: string;
  /** If a lock's run proved nothing: for how long the machine held a process of the test up. */
  readonly longestStall?: Millis;
  /** The factor by which the test has lengthened its own times, since the machine was slow. */
  readonly stretch?: number;
  /** The first digits of the hash of each Lua script that took, renewed or released the lock. */
  readonly scripts?: readonly string[];
  /** What showed when a service held its lock, such as its log or its queries. */
  readonly witness?: Witness;
  /** The lock was not found on its servers, so only its behaviour was judged. */
  readonly lockNotFound?: true;
  /** How many independent Redis nodes the lock had, if it is a Redlock. */
  readonly redlockNodes?: number;
  readonly verdict: Verdict;
  /** In words: `holds`, `violated: mutual-exclusion:split-brain`, … */
  readonly expected: string;
  /** The outcome matches `expected`. So an expected violation is `asExpected` too. */
  readonly asExpected: boolean;
  /**
   * Why the failure is accepted, usually in the user's words. Absent if it is not, or if nothing
   * failed.
   */
  readonly accepted?: string;
  readonly exitCode: number;
  readonly checks: readonly CheckResult[];
  /** The reason in plain words, one sentence per entry. */
  readonly outcome: readonly string[];
  /** The reason in a few words, if two holders were inside at once. */
  readonly inShort?: string;
  /** How an overlap came about that is a limit, in a run with a bug that has not caused it. */
  readonly limitBesideBug?: string;
  /**
   * If the lock failed: the violations that a lock of this kind can avoid, such as
   * `mutual-exclusion:overrun`. Empty if the built-in lock of its kind fails in the same way.
   * Absent if the history names no such lock. Proved bugs come first.
   */
  readonly mistakes?: readonly string[];
  /** If the lock failed without a bug: the optional safeguard, such as renewal, that it lacks. */
  readonly precaution?: PrecautionName;
  /**
   * The lock failed, and the history proves neither a bug, nor a missing precaution, nor a limit
   * that all locks of its kind have. Such a run has no `advice`.
   */
  readonly causeUnknown?: true;
  /**
   * What to change, if a precaution is missing or the cause is certain. A proved bug has its advice
   * in `Finding.breach`.
   */
  readonly advice?: string;
  /** What kept the run from counting: unproved faults, missed triggers, damage of the file. */
  readonly doubts: readonly string[];
  /** The bug that this inconclusive run has proved, and that kept its scenario from going on. */
  readonly preventedBy?: string;
  readonly phases: readonly Phase[];
  readonly versions: Readonly<Record<string, string>>;
  /** Those of the servers under test, such as `PostgreSQL 18.6`. Absent if none is known. */
  readonly serverVersions?: readonly string[];
  readonly images: Readonly<Record<string, string>>;
  /** The number of lines in the history. */
  readonly events: number;
  readonly folder: string;
  /**
   * Every attempt at this run, if it was repeated because it had proved nothing. The other fields
   * describe the attempt in `folder`.
   */
  readonly tries?: readonly RunAttempt[];
  /**
   * The error of the test or its infrastructure that cut the run short, with its hint. A failure of
   * the lock is in `verdict` instead.
   */
  readonly failure?: string;
  /** That failure is one of the user's program or setup, before any fault. */
  readonly programFailed?: true;
  /** The last output of the program whose crash is that failure. */
  readonly lastLines?: readonly string[];
}
