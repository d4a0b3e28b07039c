/**
 * Lists what `redlock-chaos test` has not tested, so that a pass is not taken for more than it is.
 * Each gap follows the words "Not tested:", and has its reason or its remedy in parentheses.
 */

import { NO_LOCK_SEEN, RACE_FIRST } from '../../model/data.ts';
import { grouped } from '../../model/grouped.ts';
import { LOST_WRITE, NOTHING_REPLICATED } from '../../model/lost-writes.ts';
import { duration, list, plural } from '../../model/phrases.ts';
import { isOnlyRecovery } from '../../model/question.ts';
import { LEFT_OUT_BY_ONLY, LEFT_OUT_BY_SKIP, whyLeftOut } from '../../model/situation-names.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { type DataFacts, RACES_ONLY, type TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Answer } from './answer.ts';
import { hasUncheckedData, keptInvariants, racesLeft } from './data-answers.ts';
import { firstNames } from './first-names.ts';
import { gapsOfRecording } from './recording-in-words.ts';

/** Such as `what happens if a server restarts or a clock jumps`. */
export const situationsInWords = (rows: readonly Answer[]): string => {
  const situations = rows.map(({ question }) => question);
  const last = situations.pop();
  return `what happens if ${situations.length > 0 ? `${situations.join(', ')} or ` : ''}${last}`;
};

/**
 * The situations that the lock survives, but in which the user's invariants were not shown to hold.
 */
export const withoutInvariants = (rows: readonly Answer[]): Answer[] =>
  rows.filter(
    ({ outcome, isOfData, runs }) =>
      outcome === 'survives' && !isOfData && !runs.every(({ result }) => keptInvariants(result)),
  );

/** Situations that were left out for the same reason share a gap. */
const untestedSituations = (rows: readonly Answer[]): string[] => {
  const untested = rows.filter(({ outcome }) => outcome === 'not-tested');
  return [...grouped(untested, ({ effect }) => effect)].map(
    ([reason, alike]) => `${situationsInWords(alike)} (${reason})`,
  );
};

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

const ID_OR_TIME = /(?:[._]id|Id|_at|At|time|created|updated)$/;

/** Such as `70 races of pay with itself and pay with cancel`. Empty if all have an answer. */
export const unfinishedRaces = (data: DataFacts | undefined): string[] => {
  const count = racesLeft(data);
  const pairs = data?.pairs?.unfinished;
  const pairsNotReached = data?.recording?.pairs.left ?? 0;
  return [
    ...(count > 0
      ? [`${plural(count, 'race')}${pairs ? ` of ${firstNames([...new Set(pairs)])}` : ''}`]
      : []),
    ...(pairsNotReached > 0
      ? [`up to ${plural(pairsNotReached, 'further pair')} of two different requests`]
      : []),
  ];
};

/** An entry is false or undefined if it does not apply. */
type Gaps = (string | false | undefined)[];

const BUGS_WITHOUT_RACE =
  'bugs that also occur with one request at a time (to find those, state a rule for your data with --verify-sql)';
const LONG_DELAYS = 'requests that are delayed for more than';
const EXACT_VALUES = 'the exact values of';

/**
 * Whether nearly every test of the data has this gap, so that the short answer can leave it out.
 */
export const isUsualGap = (
  gap: string,
  { data }: TestFacts,
  { blindSpot }: SubjectWords,
): boolean => {
  const hasOnlyIdsAndTimes = data?.serial?.columns.every((name) => ID_OR_TIME.test(name));
  const usualPrefixes = [
    BUGS_WITHOUT_RACE,
    LONG_DELAYS,
    blindSpot,
    hasOnlyIdsAndTimes && EXACT_VALUES,
  ];
  return data !== undefined && usualPrefixes.some((start) => start && gap.startsWith(start));
};

/** What could not be compared with the same requests one after the other. */
const uncompared = ({ serial }: DataFacts): Gaps => {
  const {
    columns = [],
    tablesOfJobs = [],
    servers = [],
    keys = [],
    databases = [],
    uncompared: requests = [],
  } = serial ?? {};
  // Nobody expects ids and times to be compared, so any other columns are named first.
  const surprising = columns.filter((name) => !ID_OR_TIME.test(name));
  const names = [...new Set([...surprising, ...columns])];
  return [
    requests.length > 0 &&
      `the writes of ${firstNames(requests.map((name) => `"${name}"`))} (only the replies were compared; if the data is in another store, print it with --state)`,
    columns.length > 0 &&
      `${EXACT_VALUES} ${firstNames(names)} (they differ every time, so only what stays the same about them was compared)`,
    keys.length > 0 &&
      `the Redis keys ${firstNames(keys)} (they belong to locks, queues or background jobs, or come and go by themselves)`,
    databases.length > 0 && `the data in ${firstNames(databases)}, which the test could not read`,
    tablesOfJobs.length > 0 && `the rows that background jobs write to ${firstNames(tablesOfJobs)}`,
    servers.length > 0 &&
      `the data on ${list(servers)} (to compare it, give --state a command that prints it)`,
  ];
};

const gapOfLostWrites = ({ faults }: DataFacts): string | false => {
  const { skipped = NOTHING_REPLICATED, untried } = faults[LOST_WRITE] ?? {};
  if (untried) return `a standby that forgets confirmed writes (${untried})`;
  return skipped !== NOTHING_REPLICATED && `a failover that forgets confirmed writes (${skipped})`;
};

const gapsOfTrials = (data: DataFacts, { hasLock }: SubjectWords): Gaps => [
  data.serial && !data.hasInvariant && BUGS_WITHOUT_RACE,
  ...gapsOfRecording(data.recording),
  data.requests === 0 && !data.recording && 'two requests at once (add --request or --load)',
  data.heldFor !== undefined &&
    !hasLock &&
    `${LONG_DELAYS} ${duration(data.heldFor)} (if your timeouts are longer, state them with --ttl, in milliseconds)`,
  data.leftOut !== undefined &&
    `${plural(data.leftOut, 'further trial')} (the test tries each fault at a limited number of queries)`,
  // For this long, no other instance took over the work that a killed one had claimed.
  data.claimKeptFor !== undefined &&
    `a retry of a dead instance's work after more than ${duration(data.claimKeptFor)} (state its timeout with --ttl, in milliseconds)`,
  gapOfLostWrites(data),
  ...uncompared(data),
];

/** Says why no scenario has run, or else why no fault was injected at each query of the lock. */
const gapOfLock = ({ data, sweep }: TestFacts, { hasLock }: SubjectWords): string | undefined => {
  const reason = data?.withoutLock;
  if (reason === undefined) {
    const queries = hasLock ? "each of the lock's queries" : 'each single query';
    return sweep.skipped && `a delay or an error in ${queries} (${sweep.skipped})`;
  }
  const why = data?.lockError === undefined ? reason : `${reason}: ${data.lockError}`;
  if (hasLock) return `how the lock itself is renewed and released (${why})`;
  // Two reasons leave no gap: without a lock the trials have tested all that applies, and a race is
  // reported as a bug that must be fixed first.
  const isMoot = reason === NO_LOCK_SEEN || reason === RACE_FIRST;
  return isMoot ? undefined : `faults under a steady load (${why})`;
};

interface Coverage {
  readonly runs: readonly RunResult[];
  /** The situations that apply. Leaves out the unfinished situations, which work-left.ts lists. */
  readonly rows: readonly Answer[];
  readonly facts: TestFacts;
  readonly subject: SubjectWords;
}

/** One gap stands for all situations that need a fault, and for the test of the lock. */
const gapsOfRacesOnly = ({ rows, facts: { data }, subject }: Coverage): Gaps => [
  'faults, such as crashes, pauses and lost replies (to try them, leave out --races-only)',
  ...untestedSituations(rows.filter(({ effect }) => effect !== RACES_ONLY)),
  ...(data ? gapsOfTrials(data, subject) : []),
];

const gapsOfFullTest = ({ runs, rows, facts, subject }: Coverage): Gaps => {
  const { data, sweep } = facts;
  const sawOnlyLockTraffic = runs.some(({ witness }) => witness === 'requests');
  const unverified = data ? withoutInvariants(rows).map(({ question }) => question) : [];
  const [whyNotAllAtWork] = runs.flatMap(({ checks }) =>
    checks.flatMap(({ values }) => values['whyNotAllAtWork'] ?? []),
  );
  // A subject's `blindSpot` says that no server was restarted. That is no gap of its own if the
  // restart has a row.
  const restart = subject.situations['server-restart'];
  const hasRestartRow = rows.some(({ question }) => question === restart);
  // The sweep has delayed and lost queries. That cannot earn a "survives", since its trials allow a
  // holder to outlast its lease, but the situation is not wholly untested either.
  const withoutSweptPart = (row: Answer): Answer =>
    row.question === subject.situations['slow-request'] && sweep.tried > 0
      ? {
          ...row,
          question: `${row.question} in other ways than the ${sweep.tried} that were tried`,
        }
      : row;
  return [
    ...untestedSituations(rows.map(withoutSweptPart)),
    whyLeftOut('recovery', facts) === LEFT_OUT_BY_SKIP &&
      `whether each instance works again after a failover (${LEFT_OUT_BY_SKIP})`,
    !hasRestartRow && subject.blindSpot,
    unverified.length > 0 &&
      `your data ${unverified.length > SITUATIONS_NAMED ? `in ${unverified.length} of the situations above` : `when ${unverified.join(' or ')}`}`,
    !data &&
      hasUncheckedData(runs) &&
      'your data (to check it, add --verify-serial, --verify-sql or --verify)',
    whyNotAllAtWork !== undefined && `whether every instance works again (${whyNotAllAtWork})`,
    missesUnbegunJobs(runs) &&
      'jobs that are lost before they begin (let the test submit them, with {job} in --load)',
    ...(data ? gapsOfTrials(data, subject) : []),
    !data?.requests && sawOnlyLockTraffic && 'the work itself (let it call $WORK_URL/KEY)',
    runs.some(({ lockNotFound }) => lockNotFound) &&
      (subject.hasLock
        ? 'releases and renewals (the lock was not found on the servers)'
        : 'the key or row that marks work as taken, if your program has one (the test found none)'),
    gapOfLock(facts, subject),
    sweep.leftOut !== undefined &&
      sweep.leftOut > 0 &&
      `delays and errors in ${plural(sweep.leftOut, 'further query', 'further queries')} (the command \`hunt\` tries more)`,
  ];
};

/** One gap stands for all that `--only` leaves out. */
const gapsOfChosen = (coverage: Coverage): Gaps =>
  isOnlyRecovery(coverage.facts.only)
    ? [
        'whether a failover with a lagging replica loses a lock or data, and all other situations (`test` without --only tries them)',
      ]
    : [
        'all other situations (`test` without --only tries them)',
        ...gapsOfFullTest(coverage).filter((gap) => gap && !gap.includes(LEFT_OUT_BY_ONLY)),
      ];

export const gapsOfTest = (coverage: Coverage): string[] => {
  const { isRacesOnly, only } = coverage.facts;
  const gapsWithFaults = only ? gapsOfChosen : gapsOfFullTest;
  const gaps = isRacesOnly ? gapsOfRacesOnly(coverage) : gapsWithFaults(coverage);
  return gaps.filter((gap) => typeof gap === 'string');
};
