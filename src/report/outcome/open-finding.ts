/** Signs of a bug that an inconclusive run may hold. */
import { alternativesIn } from '../../judge/verdict/expectation-in-words.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';

/** The lock was lost, and only luck kept a second holder out. That is a finding: only an overlap says more about it. */
export const isLostLock = ({ verdict, checks }: RunResult): boolean =>
  verdict === 'inconclusive' && checks.some(({ name, values }) => name === 'coverage' && Number(values['lostUnmet'] ?? 0) > 0);

/** The first stall, unless the scenario allows the lock to stop. */
const stallOf = ({ expected, checks }: RunResult): Finding | undefined =>
  alternativesIn(expected).includes('unavailable')
    ? undefined
    : checks.find(({ name, verdict }) => name === 'liveness' && verdict === 'fail')?.findings.find(({ counts }) => counts);

/** The lock stood still, though the faults left its servers. A later run that holds would hide that. */
export const stoodStill = (result: RunResult): boolean => stallOf(result) !== undefined;

/** What an inconclusive run has found all the same, as a sentence. A later run that holds must not hide it. */
export const findingOf = (result: RunResult): string | undefined =>
  isLostLock(result) ? 'The lock was lost, and only luck kept a second holder out.' : stallOf(result)?.text;
