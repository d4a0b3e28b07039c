/**
 * What an answer adds about the jobs of its runs, and about the remedies that the work address
 * honoured.
 */

import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { type CheckResult, caveatsIn, type Finding } from '../../model/verdict.ts';
import type { ScoredRun } from './scored-run.ts';

const checksOf = (runs: readonly ScoredRun[]): CheckResult[] =>
  runs.flatMap(({ result }) => result.checks);

/** The first caveat of each kind. */
export const caveatsOf = (runs: readonly ScoredRun[]): Finding[] =>
  [...grouped(caveatsIn(checksOf(runs)), ({ caveat }) => caveat).values()].map(([first]) => first);

/** Sums a figure of the check `delivery`. */
export const jobCountOf = (runs: readonly ScoredRun[], figure: string): number =>
  checksOf(runs).reduce(
    (total, { name, values }) => total + (name === 'delivery' ? Number(values[figure]) : 0),
    0,
  );

export const caveatInWords = ({ text, why }: Finding): string =>
  `${text} That does not fail the test: ${why}`;

/** Sentences without their last full stop. */
export const jobNotesOf = (runs: readonly ScoredRun[]): string[] => {
  const checks = checksOf(runs);
  const sum = (figure: string): number => jobCountOf(runs, figure);
  const absorption = checks.find(
    ({ name, verdict, values }) =>
      name === 'mutual-exclusion' && verdict === 'pass' && 'absorbed' in values,
  )?.findings[0]?.why;
  const caveats = caveatsOf(runs).map(caveatInWords);
  const broken = checks
    .flatMap(({ findings }) => findings)
    .find(({ check, counts }) => check === 'delivery' && counts);
  const isAllowed = !checks.some(
    ({ name, findings }) => name === 'delivery' && findings.length > 0,
  );
  return [
    ...(broken ? [broken.text.replace(/\.$/, '')] : []),
    ...caveats,
    absorption
      ? `Holders overlapped, but ${absorption}`
      : sum('absorbed') > 0 && 'A job ran again, but its Idempotency-Key made it take effect once',
    sum('failed') > 0 &&
      `The test made ${plural(sum('failed'), 'job')} fail, and saw ${sum('retried') || 'none'} tried again`,
    isAllowed &&
      sum('repeated') > 0 &&
      `${plural(sum('repeated'), 'job')} ran again, as --delivery allows`,
  ].filter((note) => note !== false);
};
