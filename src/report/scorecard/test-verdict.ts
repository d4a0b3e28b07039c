/** The answer of `test`: whether the lock has something to fix, and what is left to try. */

import { basename } from 'node:path';
import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { CALLS_IN_TURN } from '../../model/data.ts';
import { EXIT } from '../../model/errors.ts';
import { list, plural } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import { DATA_PREFIX, type TestFacts } from '../../model/test-facts.ts';
import { shellWords } from '../text/shell-words.ts';
import type { Answer } from './answers.ts';
import { partsInWords } from './answers.ts';
import { dataTrialsLeft, isDataBug } from './data-answers.ts';
import { scenariosOf } from './entries.ts';
import type { Headline } from './headline.ts';
import { caveatsOf } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

/** A reason for a red test that no single run shows. */
export interface Objection {
  readonly title: string;
  readonly text: string;
  readonly exitCode: number;
}

export interface TestVerdict {
  readonly exitCode: number;
  readonly headline: Headline;
  readonly objections: readonly Objection[];
  /** What the sweep has tried, in a sentence. */
  readonly sweep: string;
  /** The option that pins what the lock survives. Absent if that is required already. */
  readonly pin?: string;
  /** The command that repeats the first find in the data. */
  readonly replay?: string;
}

type Row = Answer & { readonly id: QuestionId };

interface TestResults {
  readonly facts: TestFacts;
  readonly runs: readonly ScoredRun[];
  readonly answers: readonly Row[];
  /** An error or a signal has ended the command. */
  readonly isIncomplete: boolean;
  /** Other machines make the other runs. */
  readonly isPart: boolean;
}

const EXIT_ORDER = [EXIT.infrastructure, EXIT.violated, EXIT.unavailable, EXIT.inconclusive];
const MORE_TIME = 'Use a shorter lease, more time (--for), or more machines (--shard).';

const exitCodeOfFailures = (runs: readonly ScoredRun[]): number =>
  runs.some(({ failureClass, result }) => failureClass && result.verdict === 'violated') ? EXIT.violated : EXIT.unavailable;

const unmetRequirements = ({ facts, answers, isPart }: TestResults): Objection[] =>
  answers.flatMap(({ id, outcome, label, parts, runs, hasOnlyCaveats }) => {
    const isOpen = outcome === 'not-tested';
    if (!facts.required.includes(id) || outcome === 'survives' || hasOnlyCaveats || (isOpen && isPart)) return [];
    return {
      title: `${id} is required`,
      text: `${id} is required, and its answer is "${label}": ${partsInWords(parts)}.`,
      exitCode: isOpen ? EXIT.inconclusive : exitCodeOfFailures(runs),
    };
  });

const workLeft = ({
  unfinished,
  isOutOfTime,
  endedBy,
  data,
  sweep: { requests, trials, tried, doubt, skipped },
}: TestFacts): Objection[] => {
  const ofSweep = requests === 0 ? 'the sweep' : tried < trials && `${plural(trials - tried, 'fault')} of the sweep`;
  const ofData = dataTrialsLeft(data) > 0 ? [`${plural(dataTrialsLeft(data), 'trial')} of the data`] : [];
  const left = [...ofData, ...unfinished.filter((name) => name !== endedBy), ...(ofSweep && skipped === undefined ? [ofSweep] : [])];
  if (left.length === 0) return [];
  const objection = (text: string): Objection[] => [{ title: 'the test is complete', text, exitCode: EXIT.inconclusive }];
  if (endedBy === CALLS_IN_TURN) return objection('Nothing else was tested, since the invariant needs no rival to fail.');
  if (endedBy !== undefined) return objection(`The lock fails without a fault, so the test ended early. Not tested: ${list(left)}.`);
  return objection(
    isOutOfTime
      ? `The time ran out before ${list(left)}. ${MORE_TIME}`
      : `No answer for ${list(left)}. ${(ofData.length > 0 ? data?.doubt : doubt) ?? ''}`.trim(),
  );
};

const sweepInWords = ({ requests, leftOut = 0, trials, tried, skipped }: TestFacts['sweep']): string => {
  if (skipped !== undefined) return `The sweep does not apply: ${skipped}.`;
  if (requests === 0) return 'The sweep did not begin.';
  const where = `${leftOut > 0 ? `${requests} of ` : ''}${plural(requests + leftOut, 'request')}`;
  return `The sweep tried ${tried === trials ? 'all' : `${tried} of`} ${plural(trials, 'fault')} at ${where} of the lock.${leftOut > 0 ? ' `hunt` tries more.' : ''}`;
};

/** A question that the lock has survived by chance would make the pinned test flaky. */
const pinOf = ({ facts: { required, occasional }, answers, isPart }: TestResults): Pick<TestVerdict, 'pin'> => {
  const isSteady = ({ outcome, runs }: Row): boolean =>
    outcome === 'survives' && runs.every(({ status, result }) => status === 'passed' && !occasional.includes(result.scenario));
  const pinned = answers.filter((row) => isSteady(row) || required.includes(row.id)).map(({ id }) => id);
  return isPart || pinned.every((id) => required.includes(id)) ? {} : { pin: `--require ${pinned.join(',')}` };
};

const replayOf = ({ runs, facts }: TestResults): Pick<TestVerdict, 'replay'> => {
  const folder = runs.find(({ result }) => result.scenario.startsWith(DATA_PREFIX))?.result.folder;
  const options = facts.data?.replayOptions ?? [];
  return folder === undefined
    ? {}
    : { replay: shellWords(['npx', 'redlock-chaos', 'run', '--replay', `.redlock-chaos/${basename(folder)}`, ...options]) };
};

/** What a green test does not promise. */
const reservationsOf = ({ answers, runs, isPart }: TestResults): string[] => {
  const ids = (fits: (row: Row) => boolean): string[] => answers.filter(fits).map(({ id }) => id);
  const showing = (wanted: FailureClass): string[] => {
    const shows = ({ failureClass }: ScoredRun): boolean => failureClass === wanted;
    const outsideQuestions = runs.filter((run) => shows(run) && !answers.some((row) => row.runs.includes(run)));
    return [...ids((row) => row.runs.some(shows)), ...scenariosOf(outsideQuestions)];
  };
  const all = {
    'Ignored bugs': [
      ...new Set(runs.flatMap(({ failureClass, mistakes }) => (failureClass === 'bug' ? mistakes.map(({ name }) => name) : []))),
    ],
    'Missing precautions': showing('precaution'),
    Limits: showing('limit'),
    'Work may be lost or repeated': ids((row) => caveatsOf(row.runs).length > 0),
    'Does not apply': ids(({ doesNotApply }) => doesNotApply === true),
    'Not tested': isPart ? [] : ids(({ outcome, doesNotApply }) => outcome === 'not-tested' && !doesNotApply),
  };
  return Object.entries(all).flatMap(([title, names]) => (names.length > 0 ? `${title}: ${names.join(', ')}` : []));
};

const headlineOf = (results: TestResults, exitCode: number): Headline => {
  const { runs, answers, facts, isIncomplete, isPart } = results;
  const failing = (wanted: FailureClass | undefined): ScoredRun[] =>
    runs.filter(({ status, failureClass }) => status !== 'passed' && failureClass === wanted);
  const [bugs, unexplained, slow, unproved] = [failing('bug'), failing('cause-unknown'), failing('too-slow'), failing(undefined)];
  const bugCount = new Set(bugs.flatMap(({ mistakes, index }) => (mistakes.length > 0 ? mistakes.map(({ title }) => title) : `${index}`)))
    .size;
  const unmet = answers.filter(
    ({ id, outcome, hasOnlyCaveats }) =>
      facts.required.includes(id) && !hasOnlyCaveats && outcome !== 'survives' && outcome !== 'not-tested',
  );
  const harm = exitCodeOfFailures(bugs) === EXIT.violated ? 'is not safe' : 'can stop working';
  const failures = [
    bugs.length > 0 &&
      `${bugs.some(({ mistakes }) => mistakes.some(isDataBug)) ? 'Your data can go wrong: the application' : `Your lock ${harm}: it`} has ${plural(bugCount, 'bug')}`,
    unexplained.length > 0 && `${plural(unexplained.length, 'run')} failed for an unknown cause`,
    slow.length > 0 && `Your lock is too slow in ${plural(slow.length, 'run')}`,
    unmet.length > 0 && `Your lock must survive ${list(unmet.map(({ id }) => id))}, and does not`,
  ].filter(Boolean);
  if (failures.length > 0) return { colour: 'red', parts: [failures.join('. ')] };
  const reservations = reservationsOf(results);
  if (exitCode === EXIT.asExpected) {
    const sentences = [`Nothing to fix${isPart ? ' in this part' : ''}`, ...reservations];
    if (reservations.length === 0 && !isPart)
      sentences.push(`Your ${facts.data ? 'data' : 'lock'} survives all ${answers.length} questions`);
    return { colour: 'green', parts: [sentences.join('. ')] };
  }
  const gap = isIncomplete ? 'not all runs could be made' : unproved.length > 0 && `${plural(unproved.length, 'run')} proved nothing`;
  return { colour: 'yellow', parts: [`No full answer: no bug found so far${gap ? `, but ${gap}` : ''}`] };
};

export const testVerdictOf = (results: TestResults): TestVerdict => {
  const { facts, runs, isIncomplete } = results;
  const objections = [...unmetRequirements(results), ...(isIncomplete ? [] : workLeft(facts))];
  const codeOf = (run: ScoredRun): number => {
    if (run.status === 'passed') return EXIT.asExpected;
    if (run.failureClass) return exitCodeOfFailures([run]);
    return run.result.exitCode === EXIT.infrastructure ? EXIT.infrastructure : EXIT.inconclusive;
  };
  const codes = [...runs.map(codeOf), ...objections.map(({ exitCode }) => exitCode), ...(isIncomplete ? [EXIT.infrastructure] : [])];
  const exitCode = EXIT_ORDER.find((code) => codes.includes(code)) ?? EXIT.asExpected;
  const pin = exitCode === EXIT.asExpected && pinOf(results);
  return { exitCode, headline: headlineOf(results, exitCode), objections, sweep: sweepInWords(facts.sweep), ...pin, ...replayOf(results) };
};

export const PIN_IN_WORDS = 'To fail when it no longer survives what it survives today, add:';
