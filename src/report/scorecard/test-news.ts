/**
 * Lists what has gone wrong in a test, for its headline. Much of that fails no test, and
 * a reader of only the headline must still learn of it.
 */

import { RISKS } from '../../model/failures.ts';
import { grouped } from '../../model/grouped.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { anyOf, asSentence, duration, plural } from '../../model/phrases.ts';
import { type Answer, lacksWork, WARNING } from './answer.ts';
import { risksOf } from './effects.ts';
import { asksOnlyAboutFailovers, isFailoverTest } from './failovers-in-words.ts';
import { findingsOfTest, isOpen } from './findings.ts';
import type { TestResults } from './test-results.ts';
import { TROUBLES, troublesIn } from './troubles.ts';

const lostWorkInWords = ({ situations: rows, facts }: TestResults): string[] => {
  // All rows of that table are failovers, so it names this one by its replica.
  const situations = isFailoverTest(facts)
    ? rows.map((row) => ({ ...row, question: 'the replica lags' }))
    : rows;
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

const troublesInWords = ({ recovery, facts }: TestResults, subject: string) => {
  const rows = recovery?.rows ?? [];
  const all = plural(Math.max(rows.length, facts.recovery?.planned.length ?? 0), 'failover');
  return [...grouped(troublesIn(rows), ({ kind }) => kind)].map(([kind, alike]) => ({
    isBug: alike[0].colour === 'red',
    isOfWork: kind === 'lost' || kind === 'not-done',
    text: `${TROUBLES[kind].news(
      subject,
      alike.map((one) => one.recovery),
    )} in ${alike.length} of ${all}`,
  }));
};

/**
 * Lost work and the trouble of instances, the worst first. These are sentences, which stand in the
 * place of "No bugs found".
 * @param subject `It`, if an earlier sentence has named what was tested
 */
export const gravestNewsOf = (
  results: TestResults,
  subject = `Your ${results.subject.noun}`,
): string[] => {
  const troubles = troublesInWords(results, subject);
  const textsOf = (some: typeof troubles): string[] => some.map(({ text }) => text);
  // Any other answer draws its findings right below the headline.
  const findings = isFailoverTest(results.facts) ? findingsOfTest(results.facts) : [];
  return [
    ...findings.flatMap((one) => (one.level === 'bug' && isOpen(one) ? one.title : [])),
    ...textsOf(troubles.filter(({ isBug }) => isBug)),
    // If work is missing after the other failovers too, that says more.
    ...(troubles.some(({ isOfWork }) => isOfWork) ? [] : lostWorkInWords(results).map(asSentence)),
    ...textsOf(troubles.filter(({ isBug }) => !isBug)),
  ];
};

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
  const when = asksOnlyAboutFailovers(facts)
    ? `if ${anyOf(harmed.map(({ question }) => question))}`
    : `in ${shareInWords(harmed, situations)}`;
  return isSaid ? [] : [`${canHappen} ${when}`];
};

/** All else that a test without a failure has to tell, as clauses. */
export const lesserNewsOf = (results: TestResults): string[] => [
  ...risksInWords(results),
  ...warningsInWords(results),
];
