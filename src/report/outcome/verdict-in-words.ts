/**
 * Chooses the word, colour and remark with which every report states a run's verdict, such as
 * `NOT SAFE: a bug (violated; expected: holds)`. docs/concepts/verdicts.md explains the words.
 *
 * The wording depends on more than the verdict. Each scenario expects an outcome, which may be a
 * violation, and a user may accept a failure. The failures of a custom lock also have a class, such
 * as a bug or a limit.
 */

import { harmsIn, isPlayed } from '../../judge/recovery/failover-harms.ts';
import { overlapsIn } from '../../judge/verdict/decisive-overlap.ts';
import { alternativesIn } from '../../judge/verdict/expectation-in-words.ts';
import { type FailureClass, failureClassOf, isTooSlow } from '../../judge/verdict/failure-class.ts';
import { harmInWords } from '../../judge/verdict/mistakes.ts';
import { BROKEN_LOCKS, SOUND_LOCKS } from '../../locks/built-in/catalogue.ts';
import { EXIT } from '../../model/errors.ts';
import type { CheckName } from '../../model/failures.ts';
import { counts, HARMS, type Harm } from '../../model/harm.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import type { CheckResult, RunResult, Verdict } from '../../model/verdict.ts';
import { isCustomLock, serversInWords } from './limits.ts';

export const VERDICT_WORDS = {
  violated: 'NOT SAFE',
  unknown: 'UNKNOWN',
  inconclusive: 'INCONCLUSIVE',
  unavailable: 'UNAVAILABLE',
  holds: 'SAFE',
} as const satisfies Readonly<Record<Verdict, string>>;

export type VerdictWord =
  | (typeof VERDICT_WORDS)[Verdict]
  | 'ACCEPTED'
  | 'KNOWN UNSAFE'
  | 'DATA SAFE'
  | 'TOO SLOW'
  | 'NO OVERLAP SEEN';

export const KNOWN_UNSAFE_IN_WORDS =
  'KNOWN UNSAFE means that the lock failed in the way that its scenario predicts. The scenario exists to show that weakness, so the run does not fail the command.';

export type Colour = 'red' | 'yellow' | 'green';

export const VERDICT_COLOURS = {
  'NOT SAFE': 'red',
  'KNOWN UNSAFE': 'yellow',
  ACCEPTED: 'green',
  'DATA SAFE': 'green',
  UNKNOWN: 'yellow',
  INCONCLUSIVE: 'yellow',
  UNAVAILABLE: 'yellow',
  'TOO SLOW': 'yellow',
  SAFE: 'green',
  'NO OVERLAP SEEN': 'green',
} as const satisfies Readonly<Record<VerdictWord, Colour>>;

/** The checks of a failover's run can hold although its count or its lock shows a harm. */
export const harmBesideVerdict = (run: RunResult): Harm | undefined => {
  const [worst] = run.verdict === 'holds' && isPlayed(run) ? harmsIn(run) : [];
  return worst && counts(worst.harm) ? worst.harm : undefined;
};

const WORDS_OF_HARMS: Readonly<Record<number, VerdictWord>> = {
  [EXIT.violated]: 'NOT SAFE',
  [EXIT.unavailable]: 'UNAVAILABLE',
};

/**
 * The verdict as readers see it. Some cases have their own word, so that nobody mistakes them for
 * the usual one.
 */
export const verdictWord = (run: RunResult): VerdictWord => {
  if (run.accepted !== undefined) return 'ACCEPTED';
  if (isDataSafe(run)) return 'DATA SAFE';
  if (run.verdict === 'violated' && run.asExpected && !isToleratedMistake(run)) {
    return 'KNOWN UNSAFE';
  }
  if (isTooSlow(run)) return 'TOO SLOW';
  const harm = harmBesideVerdict(run);
  if (harm) return WORDS_OF_HARMS[HARMS[harm].exitCode] ?? 'UNKNOWN';
  // A log from another tool has no faults in it, so it does not show that the lock is safe.
  if (run.verdict === 'holds' && run.lock === '') return 'NO OVERLAP SEEN';
  return VERDICT_WORDS[run.verdict];
};

/**
 * The class of a custom lock's failure. Undefined for a built-in lock, and for a run whose word is
 * DATA SAFE.
 */
export const classOf = (run: RunResult): FailureClass | undefined =>
  isCustomLock(run) && (run.accepted !== undefined || !isDataSafe(run))
    ? failureClassOf(run)
    : undefined;

/**
 * Whether the scenario's preferred outcome is a pass (`holds`). An expectation lists the outcomes
 * that it allows, the preferred one first. Any others are merely tolerated.
 */
export const prefersPass = ({ expected }: RunResult): boolean =>
  alternativesIn(expected)[0] === 'holds';

/**
 * Whether a custom lock made a mistake, and the run passed all the same. A scenario tolerates some
 * failures because a correct lock may show them too. But this failure was no such limit, and the
 * user has not accepted it.
 */
export const isToleratedMistake = (run: RunResult): boolean => {
  if (!run.asExpected || run.accepted !== undefined || !prefersPass(run)) return false;
  const failureClass = classOf(run);
  return failureClass !== undefined && failureClass !== 'limit';
};

/** Whether a custom lock failed unexpectedly, in a way that every lock of its kind does. */
export const hitsLimit = (run: RunResult): boolean => !run.asExpected && classOf(run) === 'limit';

/** A limit or a missing precaution is never red. */
export const colourOf = (run: RunResult): Colour => {
  const colour = VERDICT_COLOURS[verdictWord(run)];
  const failureClass = classOf(run);
  return colour === 'red' && (failureClass === 'limit' || failureClass === 'precaution')
    ? 'yellow'
    : colour;
};

const classesInWords = (run: RunResult): Partial<Record<FailureClass, string>> => ({
  bug: 'a bug',
  'cause-unknown': 'cause unknown',
  precaution: 'a missing precaution',
  limit: `a limit of this kind of ${wordsOfRuns([run]).peer}`,
});

/**
 * The expectation for display. For a custom lock, the failures that the scenario or a baseline
 * tolerates would be a long list of check names, so they are summarised.
 */
export const expectedInWords = (run: RunResult): string =>
  isCustomLock(run) && alternativesIn(run.expected).length > 1
    ? 'holds, or a tolerated failure'
    : run.expected;

const unexpectedRemark = (run: RunResult, className: string | undefined): string => {
  const expected = expectedInWords(run);
  const isFromLogs = run.lock === '';
  if (isFromLogs && expected === 'holds') return '';
  const expectation =
    run.verdict === 'violated' ? `(violated; expected: ${expected})` : `(expected: ${expected})`;
  return className ? `${className} ${expectation}` : expectation;
};

const expectedRemark = (
  run: RunResult,
  word: VerdictWord,
  className: string | undefined,
): string => {
  const { verdict, accepted, exitCode } = run;
  const isFromLogs = run.lock === '';
  if (className && isToleratedMistake(run)) {
    return `${className} (${verdict})`;
  }
  if (accepted !== undefined) return `${accepted} (${verdict})`;
  if (word === 'DATA SAFE') {
    return 'two holders overlapped, and no update was lost (violated, as expected)';
  }
  if (verdict !== 'violated') {
    if (isFromLogs) return '';
    const isLock = wordsOfRuns([run]).judged === 'lock';
    return isLock ? `(as expected of a lock on ${serversInWords([run])})` : '(as expected)';
  }
  if (isFromLogs) return '(violated, as expected)';
  // `mistakes` is set only if the judge could compare the lock with a built-in one of its kind.
  const cause = isCustomLock(run) && run.mistakes && className ? className : whyExpected(run);
  return `${cause} (violated, as expected: exit ${exitCode})`;
};

/**
 * The verdict's word, and a remark on whether it was expected. The remark begins with a clause or
 * with a parenthesis, or is empty.
 */
export const verdictInWords = (
  run: RunResult,
): { readonly word: VerdictWord; readonly remark: string } => {
  const word = verdictWord(run);
  const harm = harmBesideVerdict(run);
  if (harm) return { word, remark: `(${HARMS[harm].word})` };
  if (isUnexpectedFailureOfBrokenLock(run)) {
    return {
      word,
      remark: `this lock is known to be broken (violated; accept it by ${ACCEPTING_OPTION})`,
    };
  }
  const failureClass = run.causeUnknown ? 'cause-unknown' : classOf(run);
  const className = failureClass && classesInWords(run)[failureClass];
  const remark = run.asExpected
    ? expectedRemark(run, word, className)
    : unexpectedRemark(run, className);
  return { word, remark };
};

/** The colon between the word and its remark. Only a remark that begins with a clause needs one. */
export const colonBefore = (remark: string): string => (/^[^(]/.test(remark) ? ':' : '');

/**
 * Whether two processes held the lock, as expected, but no harm was done: the resource refused the
 * late writes by their fencing tokens, or rolled back the transaction. A holder that is notified of
 * its loss stops, and then there is nothing to refuse.
 */
const isDataSafe = (result: RunResult): boolean => {
  if (result.verdict !== 'violated' || !result.asExpected) return false;
  const valuesUnlessFailed = (check: CheckName) =>
    result.checks.find(({ name, verdict }) => name === check && verdict !== 'fail')?.values;
  const ledger = valuesUnlessFailed('ledger');
  const fencing = valuesUnlessFailed('fencing');
  const lostSignal = valuesUnlessFailed('lost-signal');
  if (!ledger || result.checks.some(isTheft)) return false;
  const overlaps = overlapsIn(result.checks);
  const resourceChecksTokens = fencing?.['checked'] === 1;
  // `told` and `never` count the holders that did, and did not, learn that they had lost the lock.
  const allNotified = Number(lostSignal?.['told'] ?? 0) > 0 && lostSignal?.['never'] === 0;
  const refusedOldToken = Number(ledger['fencedOff'] ?? 0) > 0;
  if (fencing && (refusedOldToken || (resourceChecksTokens && allNotified))) {
    // Tokens excuse only an overrun.
    return overlaps.every((finding) => finding.class === 'overrun');
  }
  return overlaps.length > 0 && Number(ledger['rolledBack'] ?? 0) > 0;
};

/**
 * Whether a process removed another holder's key. That is a mistake even if it did no harm this
 * time.
 */
const isTheft = ({ name, verdict }: CheckResult): boolean =>
  verdict === 'fail' && (name === 'release' || name === 'continuity');

export const isBrokenOnPurpose = ({ lock }: RunResult): boolean =>
  BROKEN_LOCKS.some(({ name }) => name === lock);

/** The option that makes a known-broken lock pass in a scenario that has no expectation for it. */
export const ACCEPTING_OPTION = '--expect violated';

/** A known-broken lock failed in a scenario that has no expectation of its own for it. */
export const isUnexpectedFailureOfBrokenLock = (result: RunResult): boolean =>
  result.verdict === 'violated' &&
  !result.asExpected &&
  prefersPass(result) &&
  isBrokenOnPurpose(result);

/** What happened in a run that came out as expected, as a clause. */
export const expectedOutcomeInWords = (run: RunResult): string => {
  if (run.verdict === 'holds') return 'the lock held';
  if (run.verdict !== 'violated' && run.verdict !== 'unavailable') return 'the run proved nothing';
  if (isBrokenOnPurpose(run)) return 'broken on purpose, and caught';
  if (run.verdict === 'unavailable') return 'work had to wait, as expected';
  const harm = harmInWords(run);
  if (isDataSafe(run)) return `${harm}, but no update is lost`;
  return isCustomLock(run) ? `${harm}, as expected` : `${harm}: ${whyExpected(run)}`;
};

/**
 * Why a violation was expected, as a clause. An overrun is possible with every lock that expires,
 * so it is not blamed on the servers.
 */
const whyExpected = (result: RunResult): string => {
  const { lock } = result;
  if (isBrokenOnPurpose(result)) return 'this lock is known to be broken';
  const overlaps = overlapsIn(result.checks);
  const areAllOverruns =
    overlaps.length > 0 && overlaps.every((finding) => finding.class === 'overrun');
  const howLocksEnd =
    SOUND_LOCKS.find(({ name }) => name === lock)?.lease === false
      ? 'that end with a connection'
      : 'that expire';
  return `a limit of locks ${areAllOverruns ? howLocksEnd : `on ${serversInWords([result])}`}`;
};
