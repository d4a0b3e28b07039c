/**
 * Lists what a command has not tested, so that a pass is not taken for more than it is. A gap is no
 * open question: the user has left it out, or the test cannot try it.
 */

import { isPlayed } from '../../judge/recovery/failover-harms.ts';
import { CALLS_IN_TURN } from '../../model/data.ts';
import { byReportOrder, failoverCaseOf, isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { anyOf, duration, list, plural } from '../../model/phrases.ts';
import { isOnlyFailovers, isOnlyRecovery } from '../../model/question.ts';
import { LEFT_OUT_BY_SKIP } from '../../model/situation-names.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import type { RecoveryFacts } from '../../model/stored/recovery-facts.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { arrangementOf } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { witnessInWords } from '../outcome/run-in-words.ts';
import { serverNameOf } from '../outcome/server-names.ts';
import { KNOWN_UNSAFE_IN_WORDS, verdictWord } from '../outcome/verdict-in-words.ts';
import type { CommandRuns } from '../report.ts';
import { dataInWords, hasUncheckedData, keptInvariants } from './data-trials.ts';
import { type TriedFailover, wasGivenUp } from './failovers.ts';
import { firstNames } from './first-names.ts';
import { hasResult, type Tried } from './problem.ts';
import { gapsOfRecording, gapsOfStream, streamInWords } from './recording-in-words.ts';

export interface Gap {
  /** It follows the words "Not tested:", and has its reason or its remedy in parentheses. */
  readonly text: string;
  /** Nearly every such test has it, so that a short answer can leave it out. */
  readonly isUsual?: boolean;
  /** It changes the meaning of no check mark in the table of the failovers. */
  readonly isAside?: boolean;
}

/** An entry is false or undefined if it does not apply. */
type Gaps = (Gap | string | false | undefined)[];

const usual = (text: string): Gap => ({ text, isUsual: true });
const aside = (text: string): Gap => ({ text, isAside: true });

/** Situations that were left out for the same reason share a gap. */
const untestedSituations = (rows: readonly Tried[]): string[] =>
  [...grouped(rows, ({ text }) => text)].map(
    ([why, alike]) => `what happens if ${anyOf(alike.map(({ question }) => question))} (${why})`,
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

const ID_OR_TIME = /(?:[._]id|Id|_at|At|time|created|updated)$/;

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
    columns.length > 0 && {
      text: `the exact values of ${firstNames(names)} (they differ every time, so only what stays the same about them was compared)`,
      isUsual: surprising.length === 0,
      isAside: true,
    },
    keys.length > 0 &&
      aside(
        `the Redis keys ${firstNames(keys)} (they belong to locks, queues or background jobs, or come and go by themselves)`,
      ),
    databases.length > 0 && `the data in ${firstNames(databases)}, which the test could not read`,
    tablesOfJobs.length > 0 && `the rows that background jobs write to ${firstNames(tablesOfJobs)}`,
    servers.length > 0 &&
      `the data on ${list(servers)} (to compare it, give --state a command that prints it)`,
  ];
};

const gapOfLostWrites = ({ faults }: DataFacts): string | false => {
  const { skipped, isMoot, untried } = faults[LOST_WRITE] ?? {};
  if (untried) return `a standby that forgets confirmed writes (${untried})`;
  return (
    skipped !== undefined && !isMoot && `a failover that forgets confirmed writes (${skipped})`
  );
};

const gapsOfTrials = (data: DataFacts, { hasLock }: SubjectWords): Gaps => [
  data.serial &&
    !data.hasInvariant &&
    usual(
      'bugs that also occur with one request at a time (to find those, state a rule for your data with --verify-sql)',
    ),
  ...gapsOfRecording(data.recording),
  data.requests === 0 && !data.recording && 'two requests at once (add --request or --load)',
  data.heldFor !== undefined &&
    !hasLock &&
    usual(
      `requests that are delayed for more than ${duration(data.heldFor)} (if your timeouts are longer, state them with --ttl)`,
    ),
  data.leftOut !== undefined &&
    `${plural(data.leftOut, 'further trial')} (the test tries each fault at a limited number of queries)`,
  // For this long, no other instance took over the work that a killed one had claimed.
  data.claimKeptFor !== undefined &&
    `a retry of a dead instance's work after more than ${duration(data.claimKeptFor)} (state its timeout with --ttl)`,
  gapOfLostWrites(data),
  ...uncompared(data),
];

/** Says why no scenario has run, or else why no fault was injected at each query of the lock. */
const gapOfLock = (
  { data, sweep, only }: TestFacts,
  { hasLock }: SubjectWords,
): string | undefined => {
  const reason = data?.withoutLock;
  if (reason === undefined) {
    const queries = hasLock ? "each of the lock's queries" : 'each single query';
    return sweep.skipped && `a delay or an error in ${queries} (${sweep.skipped})`;
  }
  const why = data?.lockError === undefined ? reason : `${reason}: ${data.lockError}`;
  if (hasLock) return `how the lock itself is renewed and released (${why})`;
  // Without a lock the trials have tested all that applies, and a race must be fixed first.
  // The failovers have a steady load, and their table says whether the test has seen a lock.
  const isMoot = data?.showsNoLock || data?.faults['race']?.isBroken || isOnlyFailovers(only);
  return isMoot ? undefined : `faults under a steady load (${why})`;
};

const NO_PACKET_LOSS =
  'whether each instance works again if the host of the primary vanishes (a silent server still answers new connections and TCP keepalives; --only vanished drops the packets of a primary that has a replica)';

const RARE_HEARTBEAT =
  "whether a service stays healthy in Consul's catalog, if its heartbeat comes less often than every 5 s (state its period with --once-per)";

const MOST_NAMED_KINDS = 3;

const gapsOfFailovers = ({ untried, recorded }: RecoveryFacts, all: readonly RunResult[]): Gaps => {
  const runs = all.filter(isPlayed);
  const kinds = runs.map(({ recovery }) => recovery.failover);
  const hasSilence = kinds.some((kind) => ['frozen', 'leader-frozen', 'silent'].includes(kind));
  const closed = untried.filter((one) => !wasGivenUp(one));
  const gaps = [...grouped(closed, ({ why }) => why)].map(([why, alike]) => {
    const cases = alike.map(({ failover }) => failoverCaseOf(failover)).sort(byReportOrder);
    const names = [...grouped(cases, (one) => serverNameOf(one, all))].map(
      ([server, own]) => `${list(own.map(({ failover }) => failover))} on ${server}`,
    );
    const isRest = alike[0].reason === 'left-out' && alike.length > MOST_NAMED_KINDS;
    return {
      text: `${isRest ? 'the other failovers' : list(names)} (${why})`,
      isUsual: alike.every(({ reason }) => reason === 'impossible'),
    };
  });
  return [
    ...gaps,
    ...gapsOfStream(recorded),
    hasSilence && !kinds.includes('vanished') && usual(NO_PACKET_LOSS),
    runs.some(({ topology }) => topology.startsWith('consul')) && RARE_HEARTBEAT,
  ];
};

interface Coverage {
  readonly runs: readonly RunResult[];
  readonly rows: readonly Tried[];
  /** The table of the failovers has a result, so that situation is not wholly untested. */
  readonly hasFailedOver: boolean;
  readonly facts: TestFacts;
  readonly subject: SubjectWords;
}

const isUntested = ({ result }: Tried): boolean => result === 'untested';

/** One gap stands for all situations that need a fault, and for the test of the lock. */
const gapsOfRacesOnly = ({ rows, facts: { data }, subject }: Coverage): Gaps => [
  'faults, such as crashes, pauses and lost replies (to try them, leave out --races-only)',
  ...untestedSituations(rows.filter((row) => row.name === 'race' && isUntested(row))),
  ...(data ? gapsOfTrials(data, subject) : []),
];

const gapsOfFullTest = ({ runs, rows, facts, subject, hasFailedOver }: Coverage): Gaps => {
  const { data, sweep, skippedSituations } = facts;
  const sawOnlyLockTraffic = runs.some(({ witness }) => witness === 'requests');
  // The lock survives these, but the user's invariants were not shown to hold.
  const unverified = rows.flatMap((row) =>
    data && row.result === 'passed' && !row.isOfData && !row.runs.every(keptInvariants)
      ? row.question
      : [],
  );
  const [whyNotAllAtWork] = runs.flatMap(({ checks }) =>
    checks.flatMap(({ values }) => values['whyNotAllAtWork'] ?? []),
  );
  // A subject's `blindSpot` says that no server was restarted. That is no gap of its own if the
  // restart has a row.
  const hasRestartRow = rows.some(({ name }) => name === 'server-restart');
  // The sweep has delayed and lost queries. That cannot earn a "survives", since its trials allow a
  // holder to outlast its lease, but the situation is not wholly untested either.
  const withoutSweptPart = (row: Tried): Tried =>
    row.name === 'slow-request' && sweep.tried > 0
      ? {
          ...row,
          question: `${row.question} in other ways than the ${sweep.tried} that were tried`,
        }
      : row;
  const untested = rows.filter(isUntested);
  const partly = untested.find(({ name }) => name === 'failover' && hasFailedOver);
  const ofLock = gapOfLock(facts, subject);
  return [
    ...untestedSituations(untested.filter((row) => row !== partly).map(withoutSweptPart)),
    partly &&
      `some of what a failover can do to your ${data ? 'data' : subject.judged} (${partly.text})`,
    skippedSituations && `${list(skippedSituations)} (${LEFT_OUT_BY_SKIP})`,
    !hasRestartRow && subject.blindSpot && usual(subject.blindSpot),
    unverified.length > 0 &&
      `your data ${unverified.length > SITUATIONS_NAMED ? `in ${unverified.length} of the groups above` : `when ${unverified.join(' or ')}`}`,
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
    ofLock && aside(ofLock),
    sweep.leftOut !== undefined &&
      sweep.leftOut > 0 &&
      `delays and errors in ${plural(sweep.leftOut, 'further query', 'further queries')} (the command \`hunt\` tries more)`,
  ];
};

const gapsOfTest = (coverage: Coverage): Gaps => {
  const { isRacesOnly, only, endedBy, recovery } = coverage.facts;
  // If the data goes wrong with one request at a time, a problem says that nothing else was tested.
  if (endedBy === CALLS_IN_TURN) return [];
  if (isRacesOnly) return gapsOfRacesOnly(coverage);
  const ofFailovers = recovery ? gapsOfFailovers(recovery, coverage.runs) : [];
  if (isOnlyRecovery(only)) {
    return [
      ...ofFailovers,
      'a lagging replica, and all other scenarios (`test` without --only tries most of them)',
    ];
  }
  const ofOthers = only && aside('all other scenarios (`test` without --only tries most of them)');
  return [...ofFailovers, ...gapsOfFullTest(coverage), ofOthers];
};

const PLAY_RECOVERY =
  'whether each instance works again after every failover (`npx redlock-chaos test --only failover,recovery` with the same options tests that)';

const gapsOfRun = ({ runs, isReplay }: CommandRuns, rows: readonly Tried[]): Gaps => {
  if (isReplay) return ['everything else (for the full answer, run your `test` command again)'];
  const open = rows.filter((row) => !hasResult(row));
  const isOfOneScenario = new Set(runs.map(({ scenario }) => scenario)).size === 1;
  const ofRecovery = open.length > 0 && runs[0]?.scenario === 'failover' && PLAY_RECOVERY;
  if (!isOfOneScenario || open.length === 0) return [...untestedSituations(open), ofRecovery];
  return [
    `${open.length} of the ${plural(rows.length, 'scenario group')} (\`npx redlock-chaos test\` tries them)`,
    ofRecovery,
  ];
};

/** Names the skipped scenarios, since the terminal shows no table of runs for a custom lock. */
export const gapsOfSkips = (skipped: CommandRuns['skipped']): Gap[] =>
  [...grouped(skipped, ({ reason, inShort = reason }) => inShort)].map(([why, alike]) => ({
    text: `${firstNames(alike.map(({ scenario }) => scenario))} (${why})`,
  }));

const FEWEST_REDLOCK_NODES = 3;

/**
 * Many projects give a Redlock one Redis on purpose, and some libraries that use it take only one
 * client. The test cannot tell that from a mistake, so it only says what it has not tried.
 */
const gapOfRedlock = (runs: readonly RunResult[]): string | false => {
  const counts = runs.filter(isCustomLock).flatMap(({ redlockNodes }) => redlockNodes ?? []);
  const most = Math.max(0, ...counts);
  return (
    most > 0 &&
    most < FEWEST_REDLOCK_NODES &&
    `Redlock on three or more independent nodes (it had ${most === 1 ? 'one' : 'two'} here; if your production has more, add --on independent, and connect to each address in REDIS_URLS)`
  );
};

export const gapsOf = (
  results: CommandRuns,
  tried: Record<'situations' | 'topics', readonly Tried[]> & {
    failovers: readonly TriedFailover[];
  },
  subject: SubjectWords,
): Gap[] => {
  const { runs, test: facts } = results;
  const { situations: rows, failovers, topics } = tried;
  const real = failovers.filter(({ failover }) => !isInterruption(failover.failover));
  const hasFailedOver = (failovers.length > 0 ? real : topics).some(hasResult);
  const gaps = facts
    ? gapsOfTest({ runs, rows, facts, subject, hasFailedOver })
    : gapsOfRun(results, rows);
  return [gapOfRedlock(runs), ...gaps].flatMap((gap) =>
    typeof gap === 'string' && gap !== '' ? { text: gap } : gap || [],
  ) as Gap[];
};

/** Says which replica the counted failovers had. Empty if none was counted, or none can lag. */
const replicasInWords = (runs: readonly RunResult[]): string[] => {
  const sentences = runs.filter(isPlayed).flatMap(({ recovery, topology }) => {
    const { failover, failingTopology = topology, work } = recovery;
    const replica = arrangementOf(failingTopology)?.failover;
    if (!work || isInterruption(failover) || replica?.loses === 'nothing') return [];
    const state = replica?.keepsWritesWith === 'synchronous' ? 'was synchronous' : 'did not lag';
    return `In the counted failovers of ${serverNameOf(recovery, runs)}, the replica ${state}.`;
  });
  return [...new Set(sentences)];
};

/** Sentences on how the command has checked, and on what it could not observe. */
export const methodOf = ({ runs, test }: CommandRuns): string[] => {
  if (!test) {
    const hasKnownUnsafe = runs.some((run) => verdictWord(run) === 'KNOWN UNSAFE');
    return [...witnessInWords(runs), ...(hasKnownUnsafe ? [KNOWN_UNSAFE_IN_WORDS] : [])];
  }
  const { requests: queries, trials, tried } = test.sweep;
  const share = `${tried === trials ? '' : `${tried} of `}${plural(trials, 'way')}`;
  return [
    // The gaps of a test say what it could not observe of an application.
    ...witnessInWords(runs.filter(({ witness }) => !witness)),
    ...(queries > 0
      ? [`The test tried ${share} to delay or fail ${plural(queries, 'query', 'queries')}.`]
      : []),
    ...dataInWords(test),
    ...streamInWords(test.recovery?.recorded),
    ...replicasInWords(runs),
  ];
};
