/** The words that every report has for how a run came out. docs/verdicts.md explains them. */

import { alternativesIn } from '../../judge/verdict/expectation-in-words.ts';
import { type FailureClass, failureClassOf, isTooSlow } from '../../judge/verdict/failure-class.ts';
import { harmInWords } from '../../judge/verdict/mistakes.ts';
import { BROKEN_LOCKS, SOUND_LOCKS } from '../../locks/built-in/catalogue.ts';
import type { CheckName } from '../../model/failures.ts';
import type { CheckResult, Finding, RunResult, Verdict } from '../../model/verdict.ts';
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

export type Colour = 'red' | 'yellow' | 'green';

/**
 * The colour of each word. A run that came out as expected has a tick of the same colour, so no
 * green tick stands beside a violation.
 */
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

/** Some cases have a word of their own, because readers must not mistake them for the usual one. */
export const verdictWord = (run: RunResult): VerdictWord => {
  if (run.accepted !== undefined) return 'ACCEPTED';
  if (isDataSafe(run)) return 'DATA SAFE';
  if (run.verdict === 'violated' && run.asExpected && !isToleratedMistake(run)) {
    return 'KNOWN UNSAFE';
  }
  if (isTooSlow(run)) return 'TOO SLOW';
  // A log from another tool has no faults in it, so it does not show that the lock is safe.
  if (run.verdict === 'holds' && run.lock === '') return 'NO OVERLAP SEEN';
  return VERDICT_WORDS[run.verdict];
};

/** The judge's class. Reports name it for a custom lock, unless the overlap did no harm. */
export const classOf = (run: RunResult): FailureClass | undefined =>
  isCustomLock(run) && (run.accepted !== undefined || !isDataSafe(run))
    ? failureClassOf(run)
    : undefined;

/**
 * The scenario tolerates the failure, since a correct lock may show it too. But here it was no
 * limit, and nobody has accepted it.
 */
export const isToleratedMistake = (run: RunResult): boolean =>
  run.asExpected &&
  run.accepted === undefined &&
  alternativesIn(run.expected)[0] === 'holds' &&
  (classOf(run) ?? 'limit') !== 'limit';

/** A custom lock failed, and so does every lock of its kind. */
export const hitsLimit = (run: RunResult): boolean => !run.asExpected && classOf(run) === 'limit';

/** A limit or a missing precaution is never red. */
export const colourOf = (run: RunResult): Colour => {
  const colour = VERDICT_COLOURS[verdictWord(run)];
  const failureClass = classOf(run);
  return colour === 'red' && (failureClass === 'limit' || failureClass === 'precaution')
    ? 'yellow'
    : colour;
};

const CLASSES_IN_WORDS: Partial<Record<FailureClass, string>> = {
  bug: 'a bug',
  'cause-unknown': 'cause unknown',
  precaution: 'a missing precaution',
  limit: 'a limit of this kind of lock',
};

/**
 * A custom lock is expected to hold. What its scenario or a baseline tolerates beside that is a
 * long list of check names.
 */
export const expectedInWords = (run: RunResult): string =>
  isCustomLock(run) && alternativesIn(run.expected).length > 1
    ? 'holds, or a tolerated failure'
    : run.expected;

/** The word, and whether that was expected. `remark` is a clause, or stands in parentheses. */
export const verdictInWords = (
  run: RunResult,
): { readonly word: VerdictWord; readonly remark: string } => {
  const { verdict, asExpected, accepted, lock } = run;
  const expected = expectedInWords(run);
  const word = verdictWord(run);
  const isForeign = lock === '';
  if (isKnownBroken(run)) {
    return {
      word,
      remark: `this lock is known to be broken (violated; accept it by ${ACCEPTING})`,
    };
  }
  if (!asExpected && isForeign && expected === 'holds') return { word, remark: '' };
  const failureClass = run.causeUnknown ? 'cause-unknown' : classOf(run);
  const named = failureClass && CLASSES_IN_WORDS[failureClass];
  if (named && isToleratedMistake(run)) {
    return {
      word,
      remark: `${named} (${verdict}; this scenario tolerates it: exit ${run.exitCode})`,
    };
  }
  if (!asExpected) {
    const expectation =
      verdict === 'violated' ? `(violated; expected: ${expected})` : `(expected: ${expected})`;
    return { word, remark: named ? `${named} ${expectation}` : expectation };
  }
  if (accepted !== undefined) return { word, remark: `${accepted} (${verdict})` };
  if (word === 'DATA SAFE') {
    return { word, remark: 'two were inside, and no update was lost (violated, as expected)' };
  }
  if (verdict !== 'violated') {
    return { word, remark: isForeign ? '' : `(as expected of a lock on ${serversInWords([run])})` };
  }
  return {
    word,
    remark: isForeign
      ? '(violated, as expected)'
      : `${(isCustomLock(run) && run.mistakes && named) || whyExpected(run)} (violated, as expected: exit ${run.exitCode})`,
  };
};

/** `NOT SAFE:` before a clause, `SAFE` before parentheses. */
export const colonBefore = (remark: string): string => (/^[^(]/.test(remark) ? ':' : '');

const overlapsOf = ({ checks }: RunResult): readonly Finding[] =>
  checks.flatMap(({ name, findings }) =>
    name === 'mutual-exclusion' ? findings.filter(({ counts }) => counts) : [],
  );

/**
 * Two were inside, as expected, and no harm was done: the resource refused the late writes by their
 * fencing tokens, or rolled back the transaction. A holder that is notified of its loss leaves, and
 * then there is nothing to refuse.
 */
const isDataSafe = (result: RunResult): boolean => {
  if (result.verdict !== 'violated' || !result.asExpected) return false;
  const valuesOf = (check: CheckName) =>
    result.checks.find(({ name, verdict }) => name === check && verdict !== 'fail')?.values;
  const ledger = valuesOf('ledger');
  const fencing = valuesOf('fencing');
  const lost = valuesOf('lost-signal');
  if (!ledger || result.checks.some(isTheft)) return false;
  const overlaps = overlapsOf(result);
  const allNotified =
    fencing?.['checked'] === 1 && Number(lost?.['told'] ?? 0) > 0 && lost?.['never'] === 0;
  if (fencing && (allNotified || Number(ledger['fencedOff'] ?? 0) > 0)) {
    return overlaps.every((finding) => finding.class === 'overrun');
  }
  return overlaps.length > 0 && Number(ledger['rolledBack'] ?? 0) > 0;
};

/** Removing another's key is a mistake, even if it did no harm this time. */
const isTheft = ({ name, verdict }: CheckResult): boolean =>
  verdict === 'fail' && (name === 'release' || name === 'continuity');

export const isBrokenOnPurpose = ({ lock }: RunResult): boolean =>
  BROKEN_LOCKS.some(({ name }) => name === lock);

/** Gives exit code 0 for a known-broken lock in a scenario that expects nothing of it. */
export const ACCEPTING = '--expect violated';

/** A known-broken lock failed in a scenario that has no expectation of its own for it. */
export const isKnownBroken = (result: RunResult): boolean =>
  result.verdict === 'violated' &&
  !result.asExpected &&
  alternativesIn(result.expected)[0] === 'holds' &&
  isBrokenOnPurpose(result);

/** What happened in a run that came out as expected, as a clause. */
export const expectedOutcomeInWords = (run: RunResult): string => {
  if (run.verdict === 'holds') return 'the lock held';
  if (run.verdict !== 'violated' && run.verdict !== 'unavailable') return 'the run proved nothing';
  if (isBrokenOnPurpose(run)) return 'broken on purpose, and caught';
  if (run.verdict === 'unavailable') return 'work had to wait, as expected';
  return `${harmInWords(run)}${isDataSafe(run) ? ', but no update is lost' : isCustomLock(run) ? ', as expected' : `: ${whyExpected(run)}`}`;
};

/**
 * Why a violation was expected. Every lock that expires can be held for too long, whatever servers
 * it is on.
 */
const whyExpected = (result: RunResult): string => {
  const { lock } = result;
  if (isBrokenOnPurpose(result)) return 'this lock is known to be broken';
  const overlaps = overlapsOf(result);
  const outstayed = overlaps.length > 0 && overlaps.every((finding) => finding.class === 'overrun');
  const ends =
    SOUND_LOCKS.find(({ name }) => name === lock)?.lease === false
      ? 'that end with a connection'
      : 'that expire';
  return `a limit of locks ${outstayed ? ends : `on ${serversInWords([result])}`}`;
};
