/**
 * Assembles the result of `test`: the exit code, the headline, and what is left to do. It uses only
 * stored facts, so `merge` and `report` reach the same verdict later.
 */

import { basename } from 'node:path';
import { CALLS_IN_TURN } from '../../model/data.ts';
import { EXIT } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import type { RecheckOutcome } from '../../model/recheck.ts';
import { DATA_PREFIX, ENDED_EARLY, type TestFacts } from '../../model/test-facts.ts';
import { replayCommand } from '../outcome/run-in-words.ts';
import type { Answer, QuestionAnswer } from './answer.ts';
import { dataInWords } from './data-answers.ts';
import { commandsOfFinding, countsInWords } from './finding-in-words.ts';
import { findingsOfTest, isOpen, type TestFinding } from './findings.ts';
import type { Headline } from './headline.ts';
import { recheckAnswerOf } from './recheck-answer.ts';
import { streamInWords } from './recording-in-words.ts';
import { replicaInWords } from './stored-work.ts';
import { exitCodeOfTest } from './test-exit-code.ts';
import { gapsOfTest, unfinishedRaces } from './test-gaps.ts';
import { headlineOfTest } from './test-headline.ts';
import { remediesOf } from './test-notes.ts';
import { objectionsOf, type TestObjection } from './test-objections.ts';
import type { TestResults } from './test-results.ts';
import { workLeftOf } from './work-left.ts';

export interface TestVerdict {
  /** What the test has found in the data, the worst first. */
  readonly findings: readonly TestFinding[];
  /** Such as `2 bugs and 1 warning (15 pairs of requests tested)`. */
  readonly counts: string;
  /** The options that accept the findings. */
  readonly toAccept: string;
  readonly exitCode: number;
  readonly headline: Headline;
  readonly objections: readonly TestObjection[];
  /** Advice on failures that pass: limits and missing precautions. */
  readonly remedies: readonly string[];
  /**
   * What was never planned, and why. Each entry follows the words "Not tested:". An objection lists
   * the planned work that is left.
   */
  readonly untested: readonly string[];
  /** Sentences on how the data was checked. */
  readonly method: readonly string[];
  /** Sentences on whether the replicas of the counted failovers could lag. */
  readonly replicas: readonly string[];
  /** A sentence on the faults that were injected at each query, if there were any. */
  readonly sweep: readonly string[];
  /**
   * The `--require` option that demands everything that the lock survives. Absent if that is
   * already required.
   */
  readonly pin?: string;
  readonly recheck?: RecheckOutcome;
  /** The command that checks a fix for the first finding, or for the first run that broke the data. */
  readonly replay?: string;
}

/** Empty unless a fault was injected at each query. The gaps say why it was not. */
const sweepInWords = ({ requests: queries, trials, tried }: TestFacts['sweep']): string[] =>
  queries === 0
    ? []
    : [
        `The test tried ${tried === trials ? '' : `${tried} of `}${plural(trials, 'way')} to delay or fail ${plural(queries, 'query', 'queries')}.`,
      ];

/**
 * Suggests a `--require`. It leaves out questions that the lock may have survived by chance, which
 * would make the test flaky. `occasional` lists the scenarios that a correct lock fails only in
 * some runs.
 */
const pinOf = ({
  facts: { required, occasional },
  answers,
  isPart,
}: TestResults): Pick<TestVerdict, 'pin'> => {
  const survivesReliably = ({ outcome, runs }: QuestionAnswer): boolean =>
    outcome === 'survives' &&
    runs.every(
      ({ status, result }) => status === 'passed' && !occasional.includes(result.scenario),
    );
  const pinned = answers
    .filter((row) => survivesReliably(row) || required.includes(row.id))
    .map(({ id }) => id);
  return isPart || pinned.every((id) => required.includes(id))
    ? {}
    : { pin: `--require ${pinned.join(',')}` };
};

const replayOf = ({ runs, facts }: TestResults): Pick<TestVerdict, 'replay'> => {
  const firstOpenFinding = findingsOfTest(facts).find(isOpen);
  const [offer] = firstOpenFinding ? commandsOfFinding(firstOpenFinding) : [];
  if (offer) return { replay: offer[1] };
  // A trial that broke the data is stored as a run, under a name with this prefix.
  const dataRuns = runs.filter(({ result }) => result.scenario.startsWith(DATA_PREFIX));
  // An ignored bug may have been found before the bug that the user has to fix.
  const failedDataRun = (dataRuns.find(({ isIgnored }) => !isIgnored) ?? dataRuns[0])?.result;
  if (!failedDataRun) return {};
  const folder = `.redlock-chaos/${basename(failedDataRun.folder)}`;
  return { replay: replayCommand(folder, failedDataRun, facts) };
};

export const testVerdictOf = (results: TestResults): TestVerdict => {
  const { facts, runs, situations, subject, isIncomplete } = results;
  const cutOff = situations.filter(({ effect }) => effect === ENDED_EARLY);
  const workLeft = isIncomplete ? undefined : workLeftOf(facts, cutOff, subject);
  const findings = findingsOfTest(facts);
  const objections = objectionsOf(results, workLeft);
  const exitCode = exitCodeOfTest(results, objections);
  const races = unfinishedRaces(facts.data);
  const isUnfinished = (row: Answer): boolean =>
    cutOff.includes(row) || (row.question === subject.race && races.length > 0);
  const gaps = [
    // After an error or Ctrl-C (`isIncomplete`), no objection lists the work that is left, so the
    // gaps must name it.
    ...(workLeft ? [] : races),
    ...gapsOfTest({
      runs: runs.map(({ result }) => result),
      rows: situations.filter((row) => workLeft === undefined || !isUnfinished(row)),
      facts,
      subject,
    }),
    ...(results.recovery?.gaps ?? []),
  ];
  const pin = exitCode === EXIT.asExpected && !facts.recheck && pinOf(results);
  return {
    findings,
    counts: countsInWords(findings, facts.data?.pairs?.raced),
    toAccept: `${facts.baseline ? '' : '--baseline accepted.yaml '}--update-baseline`,
    exitCode,
    headline: headlineOfTest(results, exitCode),
    objections,
    remedies: remediesOf(runs, situations, facts, subject),
    // If the data goes wrong with one request at a time, an objection already says that nothing
    // else was tested.
    untested: facts.endedBy === CALLS_IN_TURN ? [] : gaps,
    method: [...dataInWords(facts), ...streamInWords(facts.recovery?.recorded)],
    replicas: replicaInWords(results.recovery?.rows ?? []),
    sweep: sweepInWords(facts.sweep),
    ...pin,
    ...replayOf(results),
    ...recheckAnswerOf(facts, { exitCode, objections }),
  };
};

export const PIN_IN_WORDS = 'To guard these passes against regressions, add';
