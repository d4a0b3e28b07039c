/** Says in one sentence why a run came out as it did. */

import { plural } from '../../model/phrases.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import { caveatsIn, type RunResult } from '../../model/verdict.ts';
import type { SkippedRun } from '../report.ts';
import { openFindingOf } from './open-finding.ts';
import { reasonOf } from './run-in-words.ts';
import { verdictWord } from './verdict-in-words.ts';

/** For a run that passed: says how much the lock was exercised. */
const coverageInWords = (result: RunResult): string => {
  const { checks, outcome } = result;
  const coverage = checks.find(({ name }) => name === 'coverage');
  if (!coverage) return outcome[0] ?? '';
  const { grants = 0, attempts, contended = 0 } = coverage.values;
  const taken = `${wordsOfRuns([result]).hasLock ? 'The lock was taken' : 'The work ran'} ${plural(Number(grants), 'time')}`;
  // A program with work of its own does not log when it asks for the lock.
  if (attempts === null) return `${taken}, and every check passed.`;
  return `${taken}, and requested ${plural(Number(contended), 'time')} while it was held.`;
};

/**
 * The reason for the verdict, in one sentence. `failure` is an error of the test's own
 * infrastructure. It is the reason unless the lock was unexpectedly violated, which matters more.
 */
export const whyOf = (result: RunResult): string => {
  const { verdict, asExpected, inShort, failure } = result;
  if (asExpected && failure !== undefined) return failure;
  if (verdictWord(result) === 'DATA SAFE') return 'Two holders overlapped, and no update was lost.';
  if (verdict === 'violated') return inShort ?? reasonOf(result);
  if (failure !== undefined) return failure;
  // A run that proved nothing may still have seen a sign of a bug, such as a lost lock.
  if (verdict === 'inconclusive') return openFindingOf(result) ?? reasonOf(result);
  if (verdict === 'unavailable' && result.expected === 'unavailable') {
    return 'The lock stopped granting, as expected, and stayed safe.';
  }
  return verdict === 'holds' && asExpected
    ? (caveatsIn(result.checks)[0]?.text ?? coverageInWords(result))
    : reasonOf(result);
};

/** The reason for a skip, and what would let the scenario run. */
export const whySkipped = ({ reason, hint }: SkippedRun): string =>
  hint === undefined ? reason : `${reason.replace(/\.$/, '')}. ${hint}`;
