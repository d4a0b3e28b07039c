/**
 * The texts that all report formats use for a single run: its title, the reason for its verdict in
 * one sentence, and the full narrative.
 */

import { relative } from 'node:path';
import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import { CALLS_IN_TURN } from '../../model/data.ts';
import { questionOfRole } from '../../model/question.ts';
import { shellWords } from '../../model/shell-words.ts';
import { SUBJECT_WORDS, type Subject } from '../../model/subject.ts';
import { DATA_PREFIX, SWEEP_PREFIX } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { shortLockName } from '../text/lock-name.ts';
import { figuresInWords } from './recovery-in-words.ts';
import { expectedInWords, VERDICT_WORDS, verdictWord } from './verdict-in-words.ts';

/** Such as `failover on sentinel, trial 2`. CI formats use it as the name of a test. */
export const titleOf = ({
  scenario,
  lock,
  trial,
}: Pick<RunResult, 'scenario' | 'lock' | 'trial'>): string =>
  scenario === ''
    ? 'logs'
    : `${scenario} on ${lock}${trial === undefined ? '' : `, repetition ${trial}`}`;

/**
 * The scenario's name for readers. `test` generates scenarios with names such as
 * `data/pause-at-3-update-stock`. For those, this describes the situation instead, as the table of
 * answers does.
 */
export const runNameOf = ({
  scenario,
  asked,
  subject,
}: Pick<RunResult, 'scenario' | 'asked' | 'subject'>): string => {
  if (scenario === CALLS_IN_TURN) return 'a run with one request at a time';
  const isOfData = scenario.startsWith(DATA_PREFIX);
  if (!scenario.startsWith(SWEEP_PREFIX) && !isOfData) return scenario;
  const usualSubject: Subject = isOfData ? 'service' : 'lock';
  const { situations, race } =
    SUBJECT_WORDS[subject ?? usualSubject] ?? SUBJECT_WORDS[usualSubject];
  const ofWorker = asked?.worker && questionOfRole(asked.question, asked.worker);
  if (asked) return `a run where ${ofWorker ?? situations[asked.question]}`;
  return isOfData ? `a run where ${race}` : 'a run with a fault at one query';
};

/** A title for display, with a readable scenario name and a shortened lock name. */
export const shortTitleOf = (
  run: Pick<RunResult, 'scenario' | 'asked' | 'subject' | 'lock' | 'trial'>,
): string => titleOf({ ...run, scenario: runNameOf(run), lock: shortLockName(run.lock) });

const ONLY_KEY =
  'Only the key was judged, not the work: requests do not show what the service does without its lock. To judge the work, let it call $WORK_URL/KEY, or name its log messages with --enter and --exit.';
const ONLY_BEHAVIOUR =
  'Only the behaviour was judged, not the requests: the test found no key on the servers that shows who holds the lock. It saw when each instance worked, but could not check releases and renewals.';
const ONLY_BEHAVIOUR_ON_POSTGRESQL =
  'Only the behaviour was judged, not the statements: no advisory lock and no single row showed the holder. Outside a transaction, FOR UPDATE and pg_advisory_xact_lock hold nothing.';
const ONLY_WORK =
  'The test found nothing on the servers that shows which instance may work. So it judged only when each instance worked, and not the queries behind that.';

/**
 * Warns where the test could not observe the work or the lock of an application, and is otherwise
 * empty.
 *
 * The witness `requests` means that there was only the application's traffic to Redis. A lock that
 * reports its own holds has no witness.
 */
export const witnessInWords = (runs: readonly RunResult[]): string[] => [
  ...(runs.some(({ witness }) => witness === 'requests') ? [ONLY_KEY] : []),
  ...runs
    .filter(({ lockNotFound, witness }) => lockNotFound && !witness)
    .slice(0, 1)
    .map(({ topology }) =>
      topology.startsWith('postgresql') ? ONLY_BEHAVIOUR_ON_POSTGRESQL : ONLY_BEHAVIOUR,
    ),
  ...(runs.some(({ lockNotFound, witness }) => lockNotFound && witness) ? [ONLY_WORK] : []),
];

const TITLES_SHOWN = 10;

/** The titles of several runs in one line: the first ten, and how many more there are. */
export const titlesOf = (runs: readonly Parameters<typeof titleOf>[0][]): string => {
  const hiddenCount = runs.length - TITLES_SHOWN;
  return `${runs.slice(0, TITLES_SHOWN).map(titleOf).join('; ')}${hiddenCount > 0 ? `; and ${hiddenCount} more` : ''}`;
};

/** Why the run came out as it did, in one sentence. */
export const reasonOf = ({
  verdict,
  expected,
  asExpected,
  checks,
  outcome,
  doubts,
  failure,
}: RunResult): string => {
  // A violation is real even if an error cut the run short.
  if (failure !== undefined && verdict !== 'violated') return failure;
  if (verdict === 'inconclusive' || verdict === 'unknown') return doubts[0] ?? outcome[0] ?? '';
  if (verdict === 'holds' && !asExpected) return `The expected failure did not occur: ${expected}.`;
  // A breach matters more than an overlap.
  const hasBreach = checks.some(({ findings }) =>
    findings.some(({ counts, breach }) => counts && breach),
  );
  const overlap = verdict === 'violated' && !hasBreach ? decisiveOverlap(checks)?.text : undefined;
  // If the judge's explanation (`outcome`) quotes the overlap's text, anything worse stands before
  // it. Its first sentence is then the reason.
  const isOverlapTheReason = overlap !== undefined && !outcome.includes(overlap);
  return isOverlapTheReason ? overlap : (outcome[0] ?? '');
};

const DOUBTS_SHOWN = 10;

/** The command that repeats the run in this folder, ready to paste. */
export const replayCommand = (folder: string, { on }: Pick<RunResult, 'on'>): string =>
  shellWords(['npx', 'redlock-chaos', 'run', '--replay', folder, ...(on ? ['--on', on] : [])]);

/** One line for each try of a run that was retried. Paths are relative to `cwd`. */
export const triesOf = ({ tries = [] }: RunResult, cwd: string): readonly string[] =>
  tries.map(
    ({ verdict, folder }, index) =>
      `Try ${index + 1}: ${VERDICT_WORDS[verdict]}, ${relative(cwd, folder) || '.'}`,
  );

/**
 * The lines of a full account, for a reader who did not see the run. Paths are relative to `cwd`.
 */
export const narrativeOf = (run: RunResult, cwd: string): readonly string[] => {
  const { accepted, outcome, doubts, failure, seed, infra } = run;
  const reason = reasonOf(run);
  const folder = relative(cwd, run.folder) || '.';
  return [
    `Verdict: ${verdictWord(run)}. Expected: ${expectedInWords(run)}.`,
    ...(accepted === undefined ? [] : [`Accepted: ${accepted}`]),
    ...new Set([
      reason,
      ...(failure === undefined ? [] : [failure]),
      ...outcome,
      ...doubts.slice(0, DOUBTS_SHOWN),
    ]),
    ...(run.recovery?.instances ?? []).map(
      (instance) => `${instance.name}: ${figuresInWords(instance)}.`,
    ),
    ...witnessInWords([run]),
    ...(run.lastLines ?? []).map((line) => `  ${line}`),
    ...triesOf(run, cwd),
    ...(run.scenario === ''
      ? quotesOf(run)
      : [
          `Seed ${seed}, ${infra}. History: ${folder}/history.jsonl`,
          `Again: ${replayCommand(folder, run)}`,
        ]),
  ].filter((line) => line !== '');
};

/** The lines of logs that show the most important finding. */
const quotesOf = ({ checks }: RunResult): string[] => {
  const [finding] = checks.flatMap(({ findings }) => findings);
  return (finding?.quotes ?? []).map(({ file, line, text }) => `${file}:${line}  ${text}`);
};
