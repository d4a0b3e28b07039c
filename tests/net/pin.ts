/** Writes a judgement as text, one fact a line, so that a diff shows what changed. */

import type { Judged } from '../../src/judge/check-history.ts';
import type { CheckResult, Finding } from '../../src/model/verdict.ts';

export const pinOf = (judged: Judged): string => {
  const {
    verdict,
    exitCode,
    expected,
    accepted,
    violations,
    mistakes,
    precaution,
    advice,
    checks,
    inShort,
    limitBesideBug,
    outcome,
    doubts,
  } = judged;
  const lines = [
    `verdict: ${verdict}`,
    `exit code: ${exitCode}`,
    `expected: ${expected}`,
    ...field('accepted', accepted),
    ...field('violations', violations.join(', ') || undefined),
    ...field('mistakes', mistakes && (mistakes.join(', ') || 'none')),
    ...field('precaution', precaution),
    ...field('cause', judged.causeUnknown && 'unknown'),
    ...field('advice', advice),
    ...section('checks', checks.flatMap(checkLines)),
    ...section('limit beside the bug', limitBesideBug === undefined ? [] : [limitBesideBug]),
    ...section('in short', inShort === undefined ? [] : [inShort]),
    ...section('why', outcome),
    ...section('doubts', doubts),
  ];
  return `${lines.join('\n')}\n`;
};

const field = (name: string, value: string | undefined): string[] =>
  value === undefined ? [] : [`${name}: ${value}`];

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)];

const checkLines = ({ name, verdict, findings }: CheckResult): string[] => {
  const counts = new Map<string, number>();
  for (const kind of findings.map(kindOf)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return [
    `${name}: ${verdict}`,
    ...[...counts].map(([kind, count]) => `  ${count} × ${kind}`).sort(),
  ];
};

const kindOf = (finding: Finding): string =>
  [
    finding.class ?? 'finding',
    ...(finding.counts ? [] : ['not counted']),
    ...(finding.ofOverlap ? ['of an overlap'] : []),
    ...(finding.withoutFault ? ['without a fault'] : []),
  ].join(', ');
