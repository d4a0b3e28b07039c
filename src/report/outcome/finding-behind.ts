import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import type { Mistake } from '../../judge/verdict/mistakes.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';

/**
 * The finding behind a mistake, or else the finding that best explains why the run failed.
 * Undefined if the run has no finding that counts.
 */
export const findingBehind = (
  { checks }: RunResult,
  { breach, evidence }: Pick<Mistake, 'breach' | 'evidence'> = {},
): Finding | undefined => {
  const findings = checks.flatMap((check) => check.findings).filter(({ counts }) => counts);
  const proof = breach ?? evidence;
  const withProof =
    proof && findings.find((finding) => (finding.breach ?? finding.evidence) === proof);
  return withProof ?? decisiveOverlap(checks) ?? findings[0];
};
