/** A finding does not count if a missing line could refute it. */
import type { Holes } from '../../history/holes.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';

/** The owner of a node's key follows from the grants of all contenders. */
const writersBehind = ({ check, contenders }: Finding): readonly string[] | 'all' =>
  check === 'release' ? 'all' : contenders;

export const withoutRefutableFindings = (check: CheckResult, holes: Holes): CheckResult => {
  const mayBeRefuted = (finding: Finding): boolean =>
    finding.counts &&
    finding.lines.length > 0 &&
    holes.mayRefute({ writers: writersBehind(finding), lines: finding.lines });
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
