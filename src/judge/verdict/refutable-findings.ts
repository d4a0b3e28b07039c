/**
 * Keeps a damaged history from convicting a lock. Each process numbers the lines that it writes, so
 * missing lines ("holes") can be detected. A finding does not count if such a line could refute it,
 * as a missing `exit` would refute an overlap of two holders. A check that is left without any
 * finding that counts gets the verdict `unknown`.
 */
import type { Holes } from '../../history/holes.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';

export const withoutRefutableFindings = (check: CheckResult, holes: Holes): CheckResult => {
  const mayBeRefuted = (finding: Finding): boolean =>
    finding.counts &&
    finding.lines.length > 0 &&
    holes.mayRefute({ writers: finding.contenders, lines: finding.lines });
  if (check.verdict !== 'fail' || !check.findings.some(mayBeRefuted)) return check;
  const findings = check.findings.map((finding) =>
    mayBeRefuted(finding)
      ? { ...finding, counts: false, why: 'lines that may say otherwise are missing or damaged' }
      : finding,
  );
  if (findings.some(({ counts }) => counts)) return { ...check, findings };
  return {
    ...check,
    verdict: 'unknown',
    measured: { ...check.measured, value: 'lines are missing' },
    findings,
  };
};
