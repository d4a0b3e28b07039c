/**
 * Writes the sentences below the headline of `redlock-chaos test` that say what to do about results
 * that are not bugs.
 */

import { obsoleteFindings } from '../../judge/baseline/accepted-findings.ts';
import { isUnprovedOverlap } from '../../judge/verdict/failure-class.ts';
import { PRECAUTIONS } from '../../model/failures.ts';
import { refusalsInAnswer } from '../../model/refused-addresses.ts';
import type { SubjectWords } from '../../model/subject.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { limitInWords } from '../outcome/limits.ts';
import type { Answer } from './answer.ts';
import { risksOf } from './effects.ts';
import { caveatInWords, caveatsOf } from './job-notes.ts';
import { lostJobNotesOf } from './lost-jobs.ts';
import { overlapNotesOf } from './recovery-overlaps.ts';
import type { ScoredRun } from './scored-run.ts';
import { countOfferOf } from './stored-work.ts';

const IDEMPOTENCY_ADVICE =
  'To make it harmless that work runs twice, use an idempotency key, or a fencing token that your database checks.';

const UNPROVED_OVERLAP =
  'An overlap has an unknown cause. Its fault can end even a correct lock, so it proves no bug. To fail on it, name its situation with --require.';

const STUCK_INSTANCE =
  'A missing precaution is no bug. To fail the test on a stuck instance, add --require recovery.';

/** A job's UUID is shortened to its first part, which is enough to find it in the run's events. */
const UUID = /\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g;

/** Picks one caveat to mention, with its situation. Empty if none is worth a note. */
const jobNoteOf = (runs: readonly ScoredRun[], rows: readonly Answer[]): string[] => {
  const notes = runs.flatMap((run) =>
    caveatsOf([run])
      .filter(({ losesWork }) => !losesWork)
      .map((finding) => ({
        finding,
        row: rows.find((row) => row.runs.includes(run)),
      })),
  );
  // Most caveats, such as `job overdue`, call for action. `limit` and `job repeated` do not.
  const actionable = notes.find(
    ({ finding: { caveat } }) => caveat !== 'limit' && caveat !== 'job repeated',
  );
  // The table shows this caveat in place of "survives", so it needs an explanation.
  const shownInTable = notes.find(
    ({ finding, row }) => row?.hasOnlyCaveats && row.label === finding.caveat,
  );
  const limit = notes.find(({ finding }) => finding.caveat === 'limit');
  // A repeated job that the table does not show, such as one during an overlap of holders, is not
  // worth a note.
  const note = actionable ?? shownInTable ?? limit;
  if (!note) return [];
  return [
    `${note.row ? `When ${note.row.question}: ` : ''}${caveatInWords(note.finding).replaceAll(UUID, '$1…')}.`,
  ];
};

const warningsOf = ({ data, refusedCommands, refusedAddresses }: TestFacts): string[] => {
  const isShownWithFinding = (warning: string): boolean =>
    data?.occurrences?.some(({ notes }) => notes.includes(warning)) === true;
  return [
    ...refusalsInAnswer(refusedAddresses),
    ...(refusedCommands === undefined ? [] : [refusedCommands]),
    ...(data?.warnings ?? []).filter((warning) => !isShownWithFinding(warning)),
  ].map((warning) => `Warning: ${warning}`);
};

const baselineNotesOf = ({ baseline, data }: TestFacts): string[] =>
  obsoleteFindings(baseline?.entries ?? [], data).map(
    ({ finding, title }) =>
      `${finding}${title && ` (${title})`} no longer occurs. Remove its entry from ${baseline?.file}, or pass --update-baseline.`,
  );

/** The notes that are about the test itself, and not about one of its results. */
export const remarksOfTest = (facts: TestFacts): string[] => [
  ...warningsOf(facts),
  ...baselineNotesOf(facts),
];

const isTolerated = ({ status, isIgnored }: ScoredRun): boolean =>
  status === 'passed' && !isIgnored;

/** A failover with advice on its client needs no note, since that advice is more exact. */
const precautionNoteOf = (tolerated: readonly ScoredRun[]): string[] => {
  const precautions = new Set(
    tolerated.flatMap(({ failureClass, result: { precaution, recovery } }) =>
      failureClass === 'precaution' && precaution && !recovery?.clientAdvice
        ? (PRECAUTIONS[precaution]?.inShort ?? precaution)
        : [],
    ),
  );
  if (precautions.size === 0) return [];
  return [
    `A precaution is missing. That is no bug, and you may accept the risk. To be safer: ${[...precautions].join('; ')}.`,
  ];
};

const toleratedNotesOf = (tolerated: readonly ScoredRun[], subject: SubjectWords): string[] => {
  const hasUnprovedOverlap = tolerated.some(({ result }) => isUnprovedOverlap(result));
  const hasLimit = tolerated.some(({ failureClass }) => failureClass === 'limit');
  const staysStuck = tolerated.some(({ result }) => result.recovery?.outcome === 'unprepared');
  return [
    ...(hasUnprovedOverlap ? [UNPROVED_OVERLAP] : []),
    ...(hasLimit ? [limitInWords(subject)] : []),
    ...precautionNoteOf(tolerated),
    ...(staysStuck ? [STUCK_INSTANCE] : []),
  ];
};

const idempotencyNoteOf = (runs: readonly ScoredRun[], { data }: TestFacts): string[] => {
  // If the user gave invariants for their data, only a broken invariant calls for a remedy.
  if (data) return [];
  const bugsWithoutFix = runs.filter(
    ({ failureClass, mistakes }) =>
      failureClass === 'bug' && mistakes.every(({ advice }) => !advice),
  );
  const risks = risksOf([...runs.filter(isTolerated), ...bugsWithoutFix]);
  return risks.includes('run twice') ? [IDEMPOTENCY_ADVICE] : [];
};

/** Advice on the results that pass but are not perfect, one paragraph for each. */
export const remediesOf = (
  runs: readonly ScoredRun[],
  rows: readonly Answer[],
  facts: TestFacts,
  subject: SubjectWords,
): string[] => {
  const { slowest } = facts.sweep;
  return [
    ...remarksOfTest(facts),
    ...jobNoteOf(runs, rows),
    ...lostJobNotesOf(rows),
    ...countOfferOf(runs),
    ...overlapNotesOf(runs),
    ...(slowest ? [`Slow, but no bug: ${slowest.text}`] : []),
    ...toleratedNotesOf(runs.filter(isTolerated), subject),
    ...idempotencyNoteOf(runs, facts),
  ];
};
