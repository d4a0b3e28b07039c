/** Signs of a bug that an inconclusive run may hold. */
import { alternativesIn } from '../../judge/verdict/expectation-in-words.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';

/**
 * The lock was lost, and only luck kept a second holder out. That is a finding: only an overlap
 * says more about it.
 */
export const isLostLock = ({ verdict, checks }: RunResult): boolean =>
  verdict === 'inconclusive' &&
  checks.some(({ name, values }) => name === 'coverage' && Number(values['lostUnmet'] ?? 0) > 0);

/** The first stall, unless the scenario allows the lock to stop. */
const stallOf = ({ expected, checks }: RunResult): Finding | undefined =>
  alternativesIn(expected).includes('unavailable')
    ? undefined
    : checks
        .find(({ name, verdict }) => name === 'liveness' && verdict === 'fail')
        ?.findings.find(({ counts }) => counts);

/**
 * The lock stood still, though the faults left its servers. A later run that holds would hide that.
 */
export const stoodStill = (result: RunResult): boolean => stallOf(result) !== undefined;

/**
 * What an inconclusive run has found all the same, as a sentence. A later run that holds must not
 * hide it.
 */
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

/** In this run, or in an earlier try. */
export const sawOverlap = (result: RunResult): boolean =>
  overlapsOf(result).length > 0 || result.tries?.some(({ overlapped }) => overlapped) === true;

const hadOverlongFault = ({ checks }: RunResult): boolean =>
  checks.some(({ values }) => values['overlongFault'] === 1);

/**
 * An overlap that counts, or that only ended too soon for that. Other overlaps have an excuse, such
 * as a busy machine.
 */
export const hasOpenOverlap = (result: RunResult): boolean =>
  result.verdict === 'inconclusive' &&
  overlapsOf(result).some(
    (overlap) => overlap.counts || (overlap.class === undefined && !hadOverlongFault(result)),
  );

/** Why a run that holds does not show that the lock survives, as a clause. */
export const luckOf = (result: RunResult): string | undefined => {
  if (result.verdict !== 'holds') return undefined;
  if (sawOverlap(result)) return 'holders overlapped in an earlier try';
  return result.checks.some(({ values }) => values['leftFirst'] === 1)
    ? 'the holder left before a rival asked'
    : undefined;
};
