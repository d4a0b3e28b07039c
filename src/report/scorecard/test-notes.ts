/**
 * The sentences below the headline of `test`: what to do about the results that are no bugs, and
 * what the table of questions leaves out.
 */

import { PRECAUTIONS } from '../../model/failures.ts';
import { duration } from '../../model/phrases.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { LIMIT_IN_WORDS } from '../outcome/limits.ts';
import type { Answer } from './answers.ts';
import { hasUncheckedData, keptInvariants } from './data-answers.ts';
import { risksOf } from './effects.ts';
import { caveatInWords, caveatsOf } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

const HARMLESS =
  'To make a second run harmless, use an idempotency key, or a fencing token that your database checks.';

/** Its first part is enough to find the job in the history. */
const UUID = /\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g;

/**
 * One caveat, with its situation: one that calls for action, else one that labels its row, else a
 * limit. A repeat beside an overlap is no news.
 */
const jobNoteOf = (runs: readonly ScoredRun[], rows: readonly Answer[]): string => {
  const notes = runs.flatMap((run) =>
    caveatsOf([run]).map((finding) => ({
      finding,
      row: rows.find((row) => row.runs.includes(run)),
    })),
  );
  const note =
    notes.find(({ finding: { caveat } }) => caveat !== 'limit' && caveat !== 'job repeated') ??
    notes.find(({ finding, row }) => row?.hasOnlyCaveats && row.label === finding.caveat) ??
    notes.find(({ finding }) => finding.caveat === 'limit');
  if (!note) return '';
  return `${note.row ? `When ${note.row.question}: ` : ''}${caveatInWords(note.finding).replaceAll(UUID, '$1…')}.`;
};

/** One paragraph each. */
export const remediesOf = (
  runs: readonly ScoredRun[],
  rows: readonly Answer[],
  { data }: TestFacts,
): string[] => {
  const tolerated = runs.filter(({ status, isIgnored }) => status === 'passed' && !isIgnored);
  const precautions = new Set(
    tolerated.flatMap(({ failureClass, result: { precaution } }) =>
      failureClass === 'precaution' && precaution
        ? (PRECAUTIONS[precaution]?.inShort ?? precaution)
        : [],
    ),
  );
  const hasLimit = tolerated.some(({ failureClass }) => failureClass === 'limit');
  const bugsWithoutFix = runs.filter(
    ({ failureClass, mistakes }) =>
      failureClass === 'bug' && mistakes.every(({ advice }) => !advice),
  );
  // With an invariant, only its failure calls for a remedy.
  const runsTwice = !data && risksOf([...tolerated, ...bugsWithoutFix]).includes('run twice');
  return [
    jobNoteOf(runs, rows),
    [hasLimit && LIMIT_IN_WORDS, runsTwice && HARMLESS].filter(Boolean).join(' '),
    precautions.size > 0 ? `Optional precautions: ${[...precautions].join('; ')}.` : '',
  ].filter(Boolean);
};

/** The situations that the lock survives, and in which no invariant has given an answer. */
export const withoutInvariants = (rows: readonly Answer[]): Answer[] =>
  rows.filter(
    ({ outcome, isOfData, runs }) =>
      outcome === 'survives' && !isOfData && !runs.every(({ result }) => keptInvariants(result)),
  );

/** The test knows such a job only if it has submitted it. */
const missesUnbegunJobs = (runs: readonly RunResult[]): boolean => {
  const counts = runs.flatMap(({ checks }) => checks.filter(({ name }) => name === 'delivery'));
  return (
    counts.some(({ values }) => Number(values['jobs']) > 1) &&
    counts.every(({ values }) => values['submitted'] === 0)
  );
};

const SITUATIONS_NAMED = 2;

/** Empty if the questions say it all. */
export const untestedInWords = (
  runs: readonly RunResult[],
  rows: readonly Answer[],
  { data, sweep: { skipped, leftOut = 0 } }: TestFacts,
): string[] => {
  const unverified = data ? withoutInvariants(rows).map(({ question }) => question) : [];
  const gaps = [
    unverified.length > 0 &&
      `your data ${unverified.length > SITUATIONS_NAMED ? `in ${unverified.length} of these situations` : `when ${unverified.join(' or ')}`}`,
    !data && hasUncheckedData(runs) && 'your data (add --verify-sql or --verify)',
    missesUnbegunJobs(runs) &&
      'jobs that are lost before they begin (submit them with {job} in --load)',
    data?.requests === 0 && 'two calls at once (add --load)',
    data?.claimKeptFor !== undefined &&
      `a retry of a dead worker's call after more than ${duration(data.claimKeptFor)} (state its timeout with --ttl)`,
    !data?.requests &&
      runs.some(({ witness }) => witness === 'requests') &&
      'the work itself (let it call $WORK_URL/KEY)',
    runs.some(({ lockNotFound }) => lockNotFound) &&
      'releases and renewals (the lock was not found on the servers)',
    skipped !== undefined &&
      (data?.withoutLock === undefined
        ? "a delay or an error in each of the lock's requests"
        : 'the lock itself'),
    leftOut > 0 && `delays and errors in ${leftOut} of the lock's requests (use \`hunt\`)`,
  ].filter(Boolean);
  return gaps.length > 0 ? [`Not tested: ${gaps.join('; ')}.`] : [];
};
