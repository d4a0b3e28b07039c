/**
 * Draws the CHECKS section of a run's terminal report. Each check gets one aligned line with a sign
 * and what it measured. Below a check that failed or is undecided stand its first findings.
 */
import { plural } from '../../model/phrases.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { padTo, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawProof } from './proof.ts';

const FINDINGS_SHOWN = 3;
const INDENT = '     ';

/** Whether the check had nothing to judge. Only `--verbose` shows such a check. */
const hasNothingToShow = ({ verdict, findings }: CheckResult): boolean =>
  verdict === 'info' && findings.length === 0;

export const drawChecks = (
  checks: readonly CheckResult[],
  style: Style,
  { verbose = false } = {},
): string[] => {
  const shown = checks.filter((check) => verbose || !hasNothingToShow(check));
  return shown.length === 0 ? [] : drawRows(shown, style);
};

const drawRows = (checks: readonly CheckResult[], style: Style): string[] => {
  const rows = checks.map((check) => ({
    check,
    name: style.text(check.name),
    what: style.text(check.measured.what),
    value: style.text(check.measured.value),
  }));
  // The findings of a run are much alike, so only two are shown with their queries: the first about
  // a stall (`liveness`), and the first of any other check.
  const withEvidence = checks.flatMap(({ findings }) =>
    findings.slice(0, FINDINGS_SHOWN).filter(({ evidence }) => evidence),
  );
  const shownWithQueries = new Set([
    withEvidence.find(({ check }) => check !== 'liveness'),
    withEvidence.find(({ check }) => check === 'liveness'),
  ]);
  const widest = (textOf: (row: (typeof rows)[number]) => string): number =>
    Math.max(...rows.map((row) => widthOf(textOf(row))));
  const nameWidth = widest(({ name }) => name);
  const whatWidth = widest(({ what }) => what);
  const valueWidth = widest(({ value }) => value);
  const margin = 3 + nameWidth + 2;
  const fits = margin + whatWidth + 2 + valueWidth <= style.width;
  return rows.flatMap(({ check, name, what, value }) => {
    // Two columns for `what` and `value` if all rows have room, else both in one.
    const measured = fits
      ? [`${padTo(what, whatWidth)}  ${value}`.trimEnd()]
      : wrap(value === '' ? what : `${what}: ${value}`, style.width - margin, '');
    return [
      ` ${sign(check, style)} ${padTo(name, nameWidth)}  ${measured[0] ?? ''}`.trimEnd(),
      ...measured.slice(1).map((line) => ' '.repeat(margin) + line),
      ...findingLines(check, shownWithQueries, style),
    ];
  });
};

const sign = ({ verdict, findings }: CheckResult, style: Style): string => {
  switch (verdict) {
    case 'pass':
      return style.green(style.pass);
    case 'fail':
      return style.red(style.fail);
    case 'info':
      return style.dim(findings.length > 0 ? style.note : style.aside);
    default:
      return style.yellow(style.unsure);
  }
};

/** A finding in `shownWithQueries` appears even under a check that has passed. */
const findingLines = (
  { verdict, findings }: CheckResult,
  shownWithQueries: ReadonlySet<Finding | undefined>,
  style: Style,
): string[] => {
  const linesOf = (finding: Finding): string[] => [
    ...wrap(style.text(findingInWords(finding)), style.width, INDENT),
    ...(finding.evidence && shownWithQueries.has(finding)
      ? drawProof(finding.evidence, style, `${INDENT}  `)
      : []),
  ];
  if (verdict === 'pass' || verdict === 'info') {
    return findings.filter((finding) => shownWithQueries.has(finding)).flatMap(linesOf);
  }
  const hiddenCount = findings.length - FINDINGS_SHOWN;
  return [
    ...findings.slice(0, FINDINGS_SHOWN).flatMap(linesOf),
    ...(hiddenCount > 0
      ? [`${INDENT}and ${plural(hiddenCount, 'more finding')} in result.json`]
      : []),
  ];
};

const findingInWords = ({ text, why, lines }: Finding): string => {
  const excuse = why === undefined ? '' : ` It does not count: ${why}.`;
  const where =
    lines.length > 0 ? ` (${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')})` : '';
  return `${text}${excuse}${where}`;
};
