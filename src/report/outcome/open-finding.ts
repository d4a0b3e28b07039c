/**
 * Finds signs of a bug in a run that did not fail. An inconclusive run is normally retried, and a
 * retry that passes would hide what the first try saw: a lost lock, a stall, or an overlap.
 */
import { alternativesIn } from '../../judge/verdict/expectation-in-words.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';

/**
 * Whether the holder lost its lock, and only luck kept a second holder out. The check `coverage`
 * counts such losses as `lostUnmet`.
 */
export const isLostLock = ({ verdict, checks }: RunResult): boolean =>
  verdict === 'inconclusive' &&
  checks.some(({ name, values }) => name === 'coverage' && Number(values['lostUnmet'] ?? 0) > 0);

/**
 * The first time that nobody could get the lock, which the check `liveness` reports. Undefined if
 * the scenario allows `unavailable` as an outcome.
 */
const stallOf = ({ expected, checks }: RunResult): Finding | undefined =>
  alternativesIn(expected).includes('unavailable')
    ? undefined
    : checks
        .find(({ name, verdict }) => name === 'liveness' && verdict === 'fail')
        ?.findings.find(({ counts }) => counts);

/** Whether nobody could get the lock, although the faults left its servers usable. */
export const stoodStill = (result: RunResult): boolean => stallOf(result) !== undefined;

/** What an inconclusive run found nevertheless, as a sentence, or undefined if there is nothing. */
export const openFindingOf = (result: RunResult): string | undefined =>
  isLostLock(result)
    ? 'The lock was lost, and only luck kept a second holder out.'
    : stallOf(result)?.text;

/** The overlaps that fail a run, or leave it in doubt. */
const overlapsOf = ({ checks }: RunResult): readonly Finding[] =>
  checks.find(
    ({ name, verdict }) =>
      name === 'mutual-exclusion' && (verdict === 'fail' || verdict === 'inconclusive'),
  )?.findings ?? [];

/** Whether two holders overlapped, in this run or in an earlier try of it. */
export const sawOverlap = (result: RunResult): boolean =>
  overlapsOf(result).length > 0 || result.tries?.some(({ overlapped }) => overlapped) === true;

/** Whether a busy machine stretched a brief fault until it outlasted the lease. */
const hadOverlongFault = ({ checks }: RunResult): boolean =>
  checks.some(({ values }) => values['overlongFault'] === 1);

/**
 * Whether an inconclusive run has an overlap that counts against the lock, or that was only too
 * short to count. Other overlaps have an excuse, such as a busy machine.
 */
export const hasOpenOverlap = (result: RunResult): boolean => {
  // An overlap that was too short to count has no `class`. An overlong fault excuses it all the
  // same.
  const wasOnlyTooShort = (overlap: Finding): boolean =>
    overlap.class === undefined && !hadOverlongFault(result);
  return (
    result.verdict === 'inconclusive' &&
    overlapsOf(result).some((overlap) => overlap.counts || wasOnlyTooShort(overlap))
  );
};

/**
 * Says in a clause why a run passed only by luck, and so does not show that the lock survives.
 * Undefined for any other run.
 */
export const luckOf = (result: RunResult): string | undefined => {
  const hasPassed = result.verdict === 'holds';
  if (!hasPassed) return undefined;
  if (sawOverlap(result)) return 'holders overlapped in an earlier try';
  return result.checks.some(({ values }) => values['leftFirst'] === 1)
    ? 'the holder left before another instance asked for the lock'
    : undefined;
};
