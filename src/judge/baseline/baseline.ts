/**
 * The logic of the baseline of `run`. For example, an entry may accept
 * `violated:mutual-exclusion:overrun` in the scenario `pause-holder`, because the jobs are
 * idempotent.
 *
 * Before a run, `withAccepted` widens the run's expected outcome by the matching entries. After the
 * runs, `obsoleteEntries` and `entriesWithUnknownNames` find entries to remove or correct, and
 * `baselineChanges` computes the new entries.
 */
import { UsageError } from '../../model/errors.ts';
import type { AcceptedByFault, Expectation, Violation } from '../../model/expectation.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import { isLongWork, type Story } from '../../model/scenario.ts';
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import { violationInWords } from '../verdict/expectation-in-words.ts';
import { failuresOfEveryLock } from '../verdict/expected.ts';

/** One entry of the baseline. */
export interface Accepted {
  readonly scenario: string;
  readonly lock: string;
  /** Undefined: on all servers. */
  readonly topology?: string;
  /**
   * The accepted results, in the words of `--expect`, such as `violated:ledger` or `unavailable`.
   * Older files use an empty list to record that a scenario existed.
   */
  readonly accepts: readonly string[];
  /** Empty until the user writes one. */
  readonly reason: string;
  /** When it was accepted: `2026-12-21`. */
  readonly date: string;
}

export type RunIdentity = Pick<RunResult, 'scenario' | 'lock' | 'topology'>;

const isSameName = (one: string, other: string): boolean =>
  one.toLowerCase() === other.toLowerCase();

/**
 * Matches names of built-in locks. Commands and paths are case-sensitive, so that `Worker.py` and
 * `worker.py` differ.
 */
const BUILT_IN_NAME = /^[a-z\d-]+$/;

const matchesEntry = ({ scenario, lock, topology }: RunIdentity, entry: Accepted): boolean =>
  isSameName(entry.scenario, scenario) &&
  (BUILT_IN_NAME.test(lock) ? isSameName(entry.lock, lock) : entry.lock === lock) &&
  (entry.topology === undefined || isSameName(entry.topology, topology));

/**
 * The expected outcome of a run, and that of the reference lock. The replay of an old run may lack
 * the latter.
 */
interface PlannedOutcome {
  readonly expectation: Expectation;
  readonly story?: Story;
  readonly reference?: { readonly expectation: Expectation };
}

/**
 * Further failures to accept. Those in the inherited fields, `violations` and `unavailable`, are
 * accepted only if a fault caused them.
 */
interface FurtherFailures extends AcceptedByFault {
  /** The lock may be unavailable, even without a fault. */
  readonly orUnavailable?: true;
}

type ViolationsExpectation = Extract<Expectation, { readonly kind: 'violations' }>;

const UNAVAILABLE: ViolationsExpectation = {
  kind: 'violations',
  required: [],
  allowed: [],
  orUnavailable: true,
};

const widenExpectation = (
  original: Expectation,
  addition: FurtherFailures,
  why: string,
): Expectation => {
  if (original.kind === 'any') return original;
  // Required violations become optional, since the accepted result may replace them.
  const { required, allowed, accepted, ...rest } =
    original.kind === 'unavailable' ? UNAVAILABLE : original;
  const orUnavailable = addition.orUnavailable ?? rest.orUnavailable;
  const unavailable = addition.unavailable ?? accepted?.unavailable;
  return {
    kind: 'violations',
    required: [],
    allowed: [...required, ...allowed],
    ...(orUnavailable && { orUnavailable }),
    accepted: {
      violations: [...(accepted?.violations ?? []), ...addition.violations],
      ...(unavailable && { unavailable }),
    },
    why,
  };
};

/**
 * Accepts an unavailable lock, and the violations that every lock of this kind has, provided that a
 * fault caused them.
 */
export const acceptingLosses = (planned: PlannedOutcome, why: string): Expectation =>
  widenExpectation(
    planned.expectation,
    { violations: violationsOfEveryLock(planned), unavailable: true },
    why,
  );

const OVERRUN: Violation = { check: 'mutual-exclusion', class: 'overrun' };

/**
 * Accepts a holder that outlives its lease (an overrun), and the failures that no lock of this kind
 * can avoid.
 */
export const acceptingLimits = (
  { expectation, reference }: PlannedOutcome,
  why: string,
): Expectation => {
  // `avoidable` means that the reference lock fails here, but a better lock of its kind would not.
  const isAvoidable =
    !reference || (reference.expectation.kind === 'violations' && reference.expectation.avoidable);
  const limits = isAvoidable ? { violations: [] } : failuresOfEveryLock(reference.expectation);
  return widenExpectation(
    expectation,
    { ...limits, violations: [...limits.violations, OVERRUN] },
    why,
  );
};

const violationsOfEveryLock = ({ reference, story }: PlannedOutcome): readonly Violation[] => [
  ...failuresOfEveryLock(reference?.expectation ?? { kind: 'any' }).violations,
  // A lock that is meant for short work need not renew its lease. So an overrun is normal in a
  // scenario whose work outlasts the lease.
  ...(story && isLongWork(story) ? [OVERRUN] : []),
];

/**
 * Accepts the result that `words` names. `any` and a bare `violated` name no check, and accept the
 * failures of every lock of this kind.
 */
const accepting = (planned: PlannedOutcome, words: string, why: string): Expectation => {
  const named = parseExpect(words);
  if (named.kind === 'any') return acceptingLosses(planned, why);
  if (named.kind === 'unavailable') {
    return widenExpectation(planned.expectation, { violations: [], orUnavailable: true }, why);
  }
  // A bare `violated` is parsed as `anyOf`, and `violated:ledger` as one `required` violation.
  return widenExpectation(
    planned.expectation,
    { violations: named.anyOf ? violationsOfEveryLock(planned) : named.required },
    why,
  );
};

/**
 * Accepts failures that every lock of this kind has only in some runs. These are the violations
 * that the reference allows, provided that it requires no violation. The runs that wrote the
 * baseline may have missed them.
 */
const acceptingOccasional = ({ expectation, reference }: PlannedOutcome): Expectation => {
  const ofEveryLock = reference?.expectation;
  if (
    ofEveryLock?.kind !== 'violations' ||
    ofEveryLock.required.length > 0 ||
    ofEveryLock.allowed.length === 0
  ) {
    return expectation;
  }
  return widenExpectation(expectation, { violations: ofEveryLock.allowed }, ofEveryLock.why ?? '');
};

/**
 * Accepts the failures that the entries name, and the occasional ones of every lock of this kind. A
 * violation is accepted only if a fault caused it.
 */
export const withAccepted = (
  planned: PlannedOutcome,
  run: RunIdentity,
  baseline: readonly Accepted[],
): Expectation => {
  let expectation = acceptingOccasional(planned);
  for (const { accepts, reason } of baseline.filter((entry) => matchesEntry(run, entry))) {
    for (const words of accepts) {
      expectation = accepting({ ...planned, expectation }, words, reason);
    }
  }
  return expectation;
};

/**
 * The safety violations that count against the lock. If two holders overlapped, the consequences of
 * that (`ofOverlap`), such as a lost update, are not listed separately. A failed check without such
 * findings is listed by its name.
 */
const violationsIn = (
  checks: readonly CheckResult[],
): readonly (Violation & Pick<Finding, 'withoutFault'>)[] => {
  const failed = checks.filter(({ name, verdict }) => verdict === 'fail' && isSafetyCheck(name));
  const overlapped = failed.some(({ name }) => name === 'mutual-exclusion');
  return failed.flatMap(({ name, findings }) => {
    const counting = findings.filter(({ counts }) => counts);
    return counting.length === 0
      ? [{ check: name }]
      : counting.filter(({ ofOverlap }) => !(overlapped && ofOverlap));
  });
};

type CheckedRun = Pick<RunResult, 'verdict' | 'checks'>;

/** Whether a violation happened without a fault. No baseline accepts that. */
export const failsWithoutFault = ({ verdict, checks }: CheckedRun): boolean =>
  verdict === 'violated' && violationsIn(checks).some(({ withoutFault }) => withoutFault);

/** The failures of a run that a baseline can accept, in the words of `--expect`. */
export const acceptableFailuresOf = ({ verdict, checks }: CheckedRun): string[] => {
  if (verdict === 'unavailable') return ['unavailable'];
  if (verdict !== 'violated') return [];
  // A run with a violation may have been unavailable too: it missed one of the user's thresholds,
  // or a proved bug (`breach`) failed a check of availability.
  const showsUnavailability = ({ name, verdict, findings }: CheckResult): boolean =>
    verdict === 'fail' &&
    (name === 'thresholds' || (!isSafetyCheck(name) && findings.some(({ breach }) => breach)));
  const byFault = violationsIn(checks).filter(({ withoutFault }) => !withoutFault);
  return [
    ...new Set(byFault.map((violation) => `violated:${violationInWords(violation)}`)),
    ...(checks.some(showsUnavailability) ? ['unavailable'] : []),
  ];
};

/** `failure` is an error of the test's infrastructure, and not of the lock. */
const isConclusive = ({ verdict, failure }: RunResult): boolean =>
  failure === undefined &&
  (verdict === 'holds' || verdict === 'violated' || verdict === 'unavailable');

const showsAcceptedFailure = (run: RunResult, { accepts }: Accepted): boolean =>
  acceptableFailuresOf(run).some((found) =>
    accepts.some((words) => words === 'any' || found === words || found.startsWith(`${words}:`)),
  );

export const hasEntry = (baseline: readonly Accepted[], run: RunIdentity): boolean =>
  baseline.some((entry) => matchesEntry(run, entry));

/** Entries that are not needed any more: all their runs finished without an accepted failure. */
export const obsoleteEntries = (
  baseline: readonly Accepted[],
  runs: readonly RunResult[],
): Accepted[] =>
  baseline.filter((entry) => {
    const entryRuns = runs.filter((run) => matchesEntry(run, entry));
    return (
      entry.accepts.length > 0 &&
      entryRuns.length > 0 &&
      entryRuns.every(
        (run) => isConclusive(run) && run.asExpected && !showsAcceptedFailure(run, entry),
      )
    );
  });

/** Known names. Users may have custom scenarios and locks besides these. */
export interface BuiltInNames {
  readonly scenarios: readonly string[];
  readonly locks: readonly string[];
  /** All scenarios of this command, including the ones in other shards. */
  readonly requestedScenarios: readonly string[];
}

/**
 * Entries that match these runs except for one unknown name, which was probably renamed or
 * mistyped. A custom name may just not be part of this command, so it is reported only if a run
 * failed without a matching entry.
 */
export const entriesWithUnknownNames = (
  baseline: readonly Accepted[],
  runs: readonly RunResult[],
  { scenarios, locks, requestedScenarios }: BuiltInNames,
): Accepted[] => {
  const failsUnlisted = (run: RunResult): boolean => !run.asExpected && !hasEntry(baseline, run);
  const includesName = (names: readonly string[], name: string): boolean =>
    names.some((known) => isSameName(known, name));
  const onlyBuiltIns = requestedScenarios.every((name) => includesName(scenarios, name));
  return baseline.filter((entry) => {
    if (runs.some((run) => matchesEntry(run, entry))) return false;
    const runsOfSameLock = runs.filter((run) =>
      matchesEntry(run, { ...entry, scenario: run.scenario }),
    );
    const runsOfSameScenario = runs.filter((run) =>
      matchesEntry(run, { ...entry, lock: run.lock }),
    );
    // A user who runs only built-in scenarios probably meant one of them. Likewise, a lock's name
    // in the form of a built-in one was probably meant as one.
    const hasUnknownScenario =
      !includesName([...scenarios, ...requestedScenarios], entry.scenario) &&
      runsOfSameLock.some((run) => onlyBuiltIns || failsUnlisted(run));
    const hasUnknownLock =
      !includesName(locks, entry.lock) &&
      runsOfSameScenario.some((run) => BUILT_IN_NAME.test(entry.lock) || failsUnlisted(run));
    return hasUnknownScenario || hasUnknownLock;
  });
};

export interface BaselineChange<Entry = Accepted> {
  /** The old entry; undefined if the entry is new. */
  readonly before?: Entry;
  /** The new entry; undefined if it is not needed any more. */
  readonly after?: Entry;
}

interface UpdateOptions {
  readonly date: string;
  /** The reason for new entries. */
  readonly reason: string;
  /** Whether the run passed only because the file did not cover its scenario. */
  readonly isUncovered: (run: RunResult) => boolean;
}

/**
 * Updates all entries by these runs, and appends new ones. Entries without conclusive runs stay
 * unchanged.
 */
export const baselineChanges = (
  baseline: readonly Accepted[],
  runs: readonly RunResult[],
  { date, reason, isUncovered }: UpdateOptions,
): BaselineChange[] => {
  const obsolete = obsoleteEntries(baseline, runs);
  const failed = runs.filter(
    (run) =>
      (!run.asExpected || isUncovered(run)) &&
      run.failure === undefined &&
      acceptableFailuresOf(run).length > 0,
  );
  const withNewFailures = (entry: Accepted): Accepted => {
    const newFailures = failed.filter((run) => matchesEntry(run, entry));
    const accepts = [...new Set([...entry.accepts, ...newFailures.flatMap(acceptableFailuresOf)])];
    if (accepts.length === entry.accepts.length) return entry;
    return { ...entry, accepts, date, ...(entry.accepts.length === 0 && { reason }) };
  };
  const added: Accepted[] = [];
  for (const run of failed) {
    const { scenario, lock, topology } = run;
    if (!hasEntry([...baseline, ...added], run)) {
      added.push(withNewFailures({ scenario, lock, topology, accepts: [], reason, date }));
    }
  }
  return [
    ...baseline.map((before) =>
      obsolete.includes(before) ? { before } : { before, after: withNewFailures(before) },
    ),
    ...added.map((after) => ({ after })),
  ];
};

/**
 * Validates and normalises one accepted result from the file. `where` names its place, for errors.
 * @throws UsageError if the words are unknown, or name no failure
 */
export const checkAccepts = (words: string, where: string): string => {
  const text = words.trim().toLowerCase();
  parseExpect(text, `${where}: "${words}"`);
  if (text === 'holds') {
    throw new UsageError(`${where}: "${words}": a lock that holds has no failure to accept`, {
      hint: 'Remove the entry.',
    });
  }
  return text;
};
