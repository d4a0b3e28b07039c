/**
 * Writes the sentences below the headline of `redlock-chaos test`: what to do about results that
 * are not bugs, and what was not tested. `rows` are those of the "What if" table, one for each
 * situation. A limit is a failure that every lock of this kind has, a precaution is an optional
 * safeguard, and a caveat is a finding that fails no run but rules out "survives".
 */

import { PRECAUTIONS } from '../../model/failures.ts';
import { duration, list, plural } from '../../model/phrases.ts';
import type { DataFacts, TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { LIMIT_IN_WORDS } from '../outcome/limits.ts';
import type { Answer } from './answers.ts';
import { hasUncheckedData, keptInvariants } from './data-answers.ts';
import { risksOf } from './effects.ts';
import { caveatInWords, caveatsOf } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

const IDEMPOTENCY_ADVICE =
  'To make a second run harmless, use an idempotency key, or a fencing token that your database checks.';

/** A job's UUID is shortened to its first part, which is enough to find it in the run's events. */
const UUID = /\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g;

/** Picks one caveat to mention, with its situation. Empty if none is worth a note. */
const jobNoteOf = (runs: readonly ScoredRun[], rows: readonly Answer[]): string => {
  const notes = runs.flatMap((run) =>
    caveatsOf([run]).map((finding) => ({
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
  // Any other repeated job, such as one during an overlap of holders, is not worth a note.
  const note = actionable ?? shownInTable ?? limit;
  if (!note) return '';
  return `${note.row ? `When ${note.row.question}: ` : ''}${caveatInWords(note.finding).replaceAll(UUID, '$1…')}.`;
};

/** Advice on the results that pass but are not perfect, one paragraph for each. */
export const remediesOf = (
  runs: readonly ScoredRun[],
  rows: readonly Answer[],
  { data, sweep }: TestFacts,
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
  // If the user gave invariants for their data, only a broken invariant calls for a remedy.
  const runsTwice = !data && risksOf([...tolerated, ...bugsWithoutFix]).includes('run twice');
  return [
    ...(data?.warnings ?? []).map((warning) => `Warning: ${warning}`),
    jobNoteOf(runs, rows),
    sweep.slowest ? `Slow, but no bug: ${sweep.slowest.text}` : '',
    [hasLimit && LIMIT_IN_WORDS, runsTwice && IDEMPOTENCY_ADVICE].filter(Boolean).join(' '),
    precautions.size > 0 ? `Optional precautions: ${[...precautions].join('; ')}.` : '',
  ].filter(Boolean);
};

/**
 * The situations that the lock survives, but in which the user's invariants were not shown to hold.
 * A row `isOfData` if its pass rests on the invariants.
 */
export const withoutInvariants = (rows: readonly Answer[]): Answer[] =>
  rows.filter(
    ({ outcome, isOfData, runs }) =>
      outcome === 'survives' && !isOfData && !runs.every(({ result }) => keptInvariants(result)),
  );

/**
 * Whether a job that was lost before it began would have gone unnoticed. The test only knows of
 * such a job if it submitted the job itself.
 */
const missesUnbegunJobs = (runs: readonly RunResult[]): boolean => {
  const deliveryChecks = runs.flatMap(({ checks }) =>
    checks.filter(({ name }) => name === 'delivery'),
  );
  return (
    deliveryChecks.some(({ values }) => Number(values['jobs']) > 1) &&
    deliveryChecks.every(({ values }) => values['submitted'] === 0)
  );
};

const SITUATIONS_NAMED = 2;
const COLUMNS_NAMED = 8;
const ID_OR_TIME = /(?:[._]id|Id|_at|At|time|created|updated)$/;

const firstNames = (names: readonly string[]): string =>
  list(
    names.length > COLUMNS_NAMED + 1
      ? [...names.slice(0, COLUMNS_NAMED), `${names.length - COLUMNS_NAMED} more (see --json)`]
      : names,
  );

/** Which pairs of requests were raced, and what the serial check could not compare. */
const scopeInWords = ({ pairs, serial }: Partial<DataFacts> = {}): string[] => {
  const { columns = [], tablesOfJobs = [], servers = [] } = serial ?? {};
  // Nobody expects ids and times to be compared, so any other columns are named first.
  const surprising = columns.filter((name) => !ID_OR_TIME.test(name));
  const names = [...new Set([...surprising, ...columns])];
  const uncompared = [
    columns.length > 0 && `the values of ${firstNames(names)}, which differ every time`,
    tablesOfJobs.length > 0 && `the rows that background jobs write to ${firstNames(tablesOfJobs)}`,
    servers.length > 0 && `the data on ${list(servers)} (add --state)`,
  ].filter(Boolean);
  const skipped = pairs?.skipped
    ? ` and skipped ${pairs.skipped}, in which neither request changes a table or key that the other uses`
    : '';
  return [
    ...(pairs ? [`The test raced ${plural(pairs.raced, 'pair')} of requests${skipped}.`] : []),
    ...(pairs?.unfinished ? [`It did not finish racing ${firstNames(pairs.unfinished)}.`] : []),
    ...(uncompared.length > 0 ? [`Not compared: ${uncompared.join('; ')}.`] : []),
  ];
};

/** What the trials of the data have left out. An entry is false if it does not apply. */
const gapsOfTrials = (data: DataFacts): (string | false | undefined)[] => [
  data.serial && 'bugs that also occur one request at a time (add an invariant with --verify-sql)',
  data.requests === 0 && 'two calls at once (add --load)',
  data.heldFor !== undefined &&
    data.showsNoLock &&
    `calls that are held up for more than ${duration(data.heldFor)} (state a longer timeout with --ttl, in milliseconds)`,
  data.leftOut !== undefined &&
    `${plural(data.leftOut, 'more trial')}, since ${data.pairs ? 'the requests share a limit for each fault' : 'a call has too many requests'}`,
  // For this long, no other instance took over the work that a killed one had claimed.
  data.claimKeptFor !== undefined &&
    `a retry of a dead worker's call after more than ${duration(data.claimKeptFor)} (state its timeout with --ttl)`,
];

/**
 * The sentences that list what was not tested, each with a way to include it. Empty if the table
 * says it all.
 */
export const untestedInWords = (
  runs: readonly RunResult[],
  rows: readonly Answer[],
  { data, sweep: { skipped, leftOut = 0 } }: TestFacts,
): string[] => {
  // `data` is present if the user gave invariants. Its `requests` are those of one call to the
  // service, and are 0 if the test had no call to make.
  const sawOnlyLockTraffic = runs.some(({ witness }) => witness === 'requests');
  const unverified = data ? withoutInvariants(rows).map(({ question }) => question) : [];
  const [whyNotAllAtWork] = runs.flatMap(({ checks }) =>
    checks.flatMap(({ values }) => values['whyNotAllAtWork'] ?? []),
  );
  const gaps = [
    unverified.length > 0 &&
      `your data ${unverified.length > SITUATIONS_NAMED ? `in ${unverified.length} of these situations` : `when ${unverified.join(' or ')}`}`,
    !data && hasUncheckedData(runs) && 'your data (add --verify-serial, --verify-sql or --verify)',
    whyNotAllAtWork && `whether every instance works again (${whyNotAllAtWork})`,
    missesUnbegunJobs(runs) &&
      'jobs that are lost before they begin (submit them with {job} in --load)',
    ...(data ? gapsOfTrials(data) : []),
    !data?.requests && sawOnlyLockTraffic && 'the work itself (let it call $WORK_URL/KEY)',
    runs.some(({ lockNotFound }) => lockNotFound) &&
      'releases and renewals (the lock was not found on the servers)',
    // The sweep, which delays or fails each request of the lock in turn, did not apply.
    skipped !== undefined &&
      !data?.showsNoLock &&
      (data?.withoutLock === undefined
        ? "a delay or an error in each of the lock's requests"
        : 'the lock itself'),
    leftOut > 0 && `delays and errors in ${leftOut} of the lock's requests (use \`hunt\`)`,
  ].filter(Boolean);
  return [...scopeInWords(data), ...(gaps.length > 0 ? [`Not tested: ${gaps.join('; ')}.`] : [])];
};
