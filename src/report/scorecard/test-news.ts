/**
 * Lists what has gone wrong in a test, as clauses for its headline. Much of that fails no test, and
 * a reader of only the headline must still learn of it.
 */

import { RISKS } from '../../model/failures.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { anyOf, duration, plural } from '../../model/phrases.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import { miscountOf } from '../../model/work-count.ts';
import { type Answer, lacksWork, WARNING } from './answer.ts';
import { risksOf } from './effects.ts';
import { isBackAtWork, recoveryOf, whenInWords } from './failovers-in-words.ts';
import { findingsOfTest, isOpen } from './findings.ts';
import { UNCONFIRMED } from './stored-work.ts';
import type { TestResults } from './test-results.ts';

interface Trouble {
  readonly shows: (recovery: RecoveryResult, row: Answer) => unknown;
  /** @param when such as `if the primary freezes` */
  readonly inWords: (when: string) => string;
}

/** The worst comes first. */
const TROUBLES_IN_FAILOVER: readonly Trouble[] = [
  {
    shows: ({ outcome }) => outcome === 'stuck',
    inWords: (when) => `an instance stays stuck ${when}`,
  },
  {
    shows: ({ outcome }) => outcome === 'late',
    inWords: (when) => `an instance misses the limit ${when}`,
  },
  {
    shows: ({ outcome, leftLocks }) => outcome === 'unprepared' && leftLocks,
    inWords: (when) => `a lock is left behind, and keeps requests out ${when}`,
  },
  {
    shows: (recovery) => recovery.outcome === 'unprepared' && isBackAtWork(recovery),
    inWords: (when) => `an instance lacks a precaution, and the work stops for long ${when}`,
  },
  {
    shows: (recovery) =>
      recovery.outcome === 'unprepared' && !recovery.leftLocks && !isBackAtWork(recovery),
    inWords: (when) => `an instance lacks a precaution, and stays stuck ${when}`,
  },
  {
    shows: (recovery) => recovery.outcome === 'open' && !isBackAtWork(recovery),
    inWords: (when) => `an instance was not seen to recover ${when}`,
  },
  {
    shows: ({ work }) => miscountOf(work) === 'lost',
    inWords: (when) => `less work is stored than was confirmed ${when}`,
  },
  {
    shows: ({ work }) => miscountOf(work) === 'not-done',
    inWords: (when) => `confirmed work was not done by the end of the wait ${when}`,
  },
  {
    shows: ({ work }) => miscountOf(work) === 'repeated',
    inWords: (when) => `work is repeated ${when}`,
  },
  { shows: ({ overlap }) => overlap, inWords: (when) => `work can run twice at once ${when}` },
  {
    shows: ({ falseInvariant }, { label }) =>
      label === UNCONFIRMED && falseInvariant && !falseInvariant.source,
    inWords: (when) => `an invariant was false ${when}, which is not confirmed`,
  },
  {
    shows: ({ falseInvariant }, { label }) => label === UNCONFIRMED && !falseInvariant,
    inWords: (when) => `a problem was seen once ${when}, and not again on fresh processes`,
  },
  {
    shows: ({ usesFormerPrimary }) => usesFormerPrimary,
    inWords: (when) =>
      `an instance stays on the former primary ${when}, where its next write would fail`,
  },
  {
    shows: ({ isProvisional }) => isProvisional,
    inWords: (when) => `an instance was not seen to recover fully ${when}`,
  },
  {
    shows: ({ work }) => miscountOf(work) === 'sum-differs',
    inWords: (when) => `a sum differs from the confirmed requests ${when}`,
  },
  { shows: ({ isSlow }) => isSlow, inWords: (when) => `an instance is slow to recover ${when}` },
];

const lostWorkInWords = ({ situations }: TestResults): string[] => {
  const questions = situations.flatMap(({ losesWork, question }) => (losesWork ? question : []));
  const late = situations.flatMap(({ lateAfter, question }) =>
    lateAfter === undefined
      ? []
      : `confirmed work is not done after ${duration(lateAfter)} if ${question}`,
  );
  return [
    ...(questions.length > 0 ? [`confirmed work is lost if ${anyOf(questions)}`] : []),
    ...late,
  ];
};

/** Lost work and the trouble of instances, which are worth naming even beside a bug. */
export const gravestNewsOf = (results: TestResults): string[] => [
  ...lostWorkInWords(results),
  ...TROUBLES_IN_FAILOVER.flatMap(({ shows, inWords }) => {
    const rows = (results.recovery?.rows ?? []).filter((row) => {
      const recovery = recoveryOf(row);
      return recovery && shows(recovery, row);
    });
    return rows.length > 0 ? inWords(whenInWords(rows)) : [];
  }),
];

const testedAmong = (rows: readonly Answer[]): Answer[] =>
  rows.filter(({ outcome }) => outcome !== 'not-tested');

const shareInWords = (some: readonly Answer[], rows: readonly Answer[]): string =>
  `${some.length} of ${plural(testedAmong(rows).length, 'tested situation')}`;

const hasWarning = ({ label }: Answer): boolean => label === WARNING;

/** The warnings of a failover that loses work are left out, since `lostWorkInWords` names that. */
const warningsInWords = ({ facts, situations }: TestResults): string[] => {
  const namesLoss = situations.some(lacksWork);
  const [first, ...others] = findingsOfTest(facts)
    .filter((finding) => finding.level === 'warning' && isOpen(finding))
    .filter(({ fault }) => !namesLoss || fault !== LOST_WRITE);
  if (!first) {
    const warned = situations.filter(hasWarning);
    return warned.length > 0 ? [`there are warnings for ${shareInWords(warned, situations)}`] : [];
  }
  return others.length === 0
    ? [`there is a warning: "${first.title}"`]
    : [`there are ${others.length + 1} warnings, such as "${first.title}"`];
};

/** What can happen to the work, unless a warning or the lost work says that already. */
const risksInWords = ({ situations, runs, facts }: TestResults): string[] => {
  if (facts.isRacesOnly) return [];
  const harmed = testedAmong(situations).filter(({ outcome }) => outcome !== 'survives');
  const risks = risksOf(
    harmed.length > 0
      ? harmed.flatMap((row) => row.runs)
      : runs.filter(({ result }) => !result.recovery),
  );
  const canHappen = `work can ${RISKS.filter((risk) => risks.includes(risk)).join(' or ') || 'go wrong'}`;
  if (harmed.length === 0) return risks.length > 0 ? [`${canHappen} in other scenarios`] : [];
  const isSaid = harmed.every((row) => hasWarning(row) || (row.isOfData && lacksWork(row)));
  return isSaid ? [] : [`${canHappen} in ${shareInWords(harmed, situations)}`];
};

/** All that a test without a failure has to tell. */
export const newsOf = (results: TestResults): string[] => [
  ...gravestNewsOf(results),
  ...risksInWords(results),
  ...warningsInWords(results),
];
