/**
 * Computes the result of `redlock-chaos test`: the exit code, the headline, and what is left to do.
 * It uses only stored facts, so `merge` and `report` reach the same verdict later.
 *
 * The test has three parts: scenarios, which answer questions such as "what if the holder dies?";
 * the sweep, which delays or fails each request of the lock in turn; and, if the user gave
 * invariants, trials that check the application's data. It fails if a run shows a bug, if a
 * `--require` is not met, or if work was left undone.
 */

import { basename } from 'node:path';
import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { harmOf } from '../../judge/verdict/mistakes.ts';
import { CALLS_IN_TURN } from '../../model/data.ts';
import { EXIT } from '../../model/errors.ts';
import { checkOf, isSafetyCheck, RISKS } from '../../model/failures.ts';
import { list, plural } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import type { SubjectWords } from '../../model/subject.ts';
import {
  DATA_PREFIX,
  ENDED_EARLY,
  failureInWords,
  type TestFacts,
} from '../../model/test-facts.ts';
import { replayCommand } from '../outcome/run-in-words.ts';
import type { Answer } from './answers.ts';
import {
  dataInWords,
  isDataBug,
  isJobBug,
  uncomparedInWords,
  unconfirmedInWords,
  whyUnjudged,
} from './data-answers.ts';
import { risksOf } from './effects.ts';
import { countsInWords, replayOfFinding } from './finding-in-words.ts';
import { findingsOfTest, isOpen, type TestFinding } from './findings.ts';
import type { Headline } from './headline.ts';
import { brokenReplaysInWords } from './recording-in-words.ts';
import type { ScoredRun } from './scored-run.ts';
import { gapsOfTest, unfinishedRaces, withoutInvariants } from './test-gaps.ts';
import { remediesOf } from './test-notes.ts';
import { workLeftOf } from './work-left.ts';

/** A reason for the test to fail that no single run shows, such as an unmet `--require`. */
export interface TestObjection {
  readonly title: string;
  readonly text: string;
  /** The planned work that has no result. Only the objection that the test is incomplete has it. */
  readonly unfinished?: readonly string[];
  readonly exitCode: number;
}

export const NOT_FINISHED = 'Not finished';

/** The whole objection as a paragraph, for a format that has no lists. */
export const objectionInWords = ({ text, unfinished = [] }: TestObjection): string =>
  unfinished.length === 0 ? text : `${text} ${NOT_FINISHED}: ${unfinished.join('; ')}.`;

export interface TestVerdict {
  /** What the test has found in the data, the worst first, and their numbers in words. */
  readonly findings: readonly TestFinding[];
  readonly counts: string;
  /** The options that accept those findings. */
  readonly toAccept: string;
  readonly exitCode: number;
  readonly headline: Headline;
  readonly objections: readonly TestObjection[];
  /** Advice on failures that pass: limits of this kind of lock, and missing optional safeguards. */
  readonly remedies: readonly string[];
  /**
   * What was never planned, and why. Each entry follows the words "Not tested:". An objection lists
   * the planned work that is left.
   */
  readonly untested: readonly string[];
  /** Sentences on how the data was checked. */
  readonly method: readonly string[];
  /** A sentence on the faults that were injected at each query, if there were any. */
  readonly sweep: readonly string[];
  /**
   * The `--require` option that demands everything that the lock survives. Absent if that is
   * already required.
   */
  readonly pin?: string;
  /** The command that repeats the first run that broke the data. */
  readonly replay?: string;
}

type Row = Answer & { readonly id: QuestionId };

interface TestResults {
  readonly facts: TestFacts;
  readonly runs: readonly ScoredRun[];
  readonly answers: readonly Row[];
  /** The rows of all situations that apply, whether or not they were tested. */
  readonly situations: readonly Answer[];
  readonly subject: SubjectWords;
  /** An error or a signal has ended the command. */
  readonly isIncomplete: boolean;
  /** Whether this is one part of `--shard`, so that other machines make the other runs. */
  readonly isPart: boolean;
}

/** If several exit codes apply, the first of these wins. */
const EXIT_CODE_PRIORITY = [
  EXIT.infrastructure,
  EXIT.violated,
  EXIT.unavailable,
  EXIT.inconclusive,
];

/** A bug that only blocks the lock may show in a run whose overlap is a limit of every such lock. */
const isUnsafe = ({ failureClass, result: { verdict, mistakes = [] } }: ScoredRun): boolean => {
  const onlyBlocks =
    failureClass === 'bug' &&
    mistakes.length > 0 &&
    !mistakes.some((name) => isSafetyCheck(checkOf(name)));
  return failureClass !== undefined && verdict === 'violated' && !onlyBlocks;
};

const exitCodeOfFailures = (runs: readonly ScoredRun[]): number =>
  runs.some(isUnsafe) ? EXIT.violated : EXIT.unavailable;

const unmetRequirements = ({ facts, answers, isPart }: TestResults): TestObjection[] =>
  answers.flatMap(({ id, outcome, label, effect, runs, hasOnlyCaveats }) => {
    const isOpen = outcome === 'not-tested';
    // A caveat, such as a late job, changes a row's label but fails nothing.
    const isMet = outcome === 'survives' || hasOnlyCaveats;
    // Another part may have tested the question.
    const isLeftToOtherParts = isOpen && isPart;
    if (!facts.required.includes(id) || isMet || isLeftToOtherParts) return [];
    return {
      title: `${id} is required`,
      text: `--require ${id} is not met (${label}: ${effect}).`,
      exitCode: isOpen ? EXIT.inconclusive : exitCodeOfFailures(runs),
    };
  });

/** A failure that was seen keeps the test from passing, even if it could not be repeated. */
const failuresSeenOnce = ({ data }: TestFacts): TestObjection[] =>
  (data?.seenOnce ?? []).map(({ why, folder, ...sighting }) => {
    const failure = failureInWords(sighting, ` in the trial ${sighting.trial}`);
    return {
      title: sighting.isSerial ? 'the serial check has not failed' : 'no invariant has failed',
      text: `Seen once: ${failure}, but ${why}. Its evidence: npx redlock-chaos report .redlock-chaos/${basename(folder)}`,
      exitCode: EXIT.inconclusive,
    };
  });

const forbiddenWarnings = (facts: TestFacts): TestObjection[] => {
  const ids = findingsOfTest(facts).flatMap((one) =>
    isOpen(one) && one.level === 'warning' ? one.id : [],
  );
  if (!facts.failsOnWarnings || ids.length === 0) return [];
  const text = `With --fail-on-warnings, the test fails because of ${list(ids)}.`;
  return [{ title: 'there is no warning', text, exitCode: EXIT.violated }];
};

const unjudgedRequests = ({ data }: TestFacts): TestObjection[] =>
  whyUnjudged(data).map((text) => ({
    title: 'the serial check can judge the requests',
    text,
    exitCode: EXIT.inconclusive,
  }));

const brokenReplays = ({ data }: TestFacts): TestObjection[] =>
  brokenReplaysInWords(data?.recording).map((text) => ({
    title: 'the recorded requests can be replayed',
    text,
    exitCode: EXIT.inconclusive,
  }));

/** Empty unless a fault was injected at each query. The gaps say why it was not. */
const sweepInWords = ({ requests, trials, tried }: TestFacts['sweep']): string[] =>
  requests === 0
    ? []
    : [
        `The test tried ${tried === trials ? '' : `${tried} of `}${plural(trials, 'way')} to delay or fail ${plural(requests, 'query', 'queries')}.`,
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
  const isSteady = ({ outcome, runs }: Row): boolean =>
    outcome === 'survives' &&
    runs.every(
      ({ status, result }) => status === 'passed' && !occasional.includes(result.scenario),
    );
  const pinned = answers
    .filter((row) => isSteady(row) || required.includes(row.id))
    .map(({ id }) => id);
  return isPart || pinned.every((id) => required.includes(id))
    ? {}
    : { pin: `--require ${pinned.join(',')}` };
};

const replayOf = ({ runs, facts }: TestResults): Pick<TestVerdict, 'replay'> => {
  const first = findingsOfTest(facts).find(isOpen);
  if (first) return { replay: replayOfFinding(first) };
  // A trial that broke the data is stored as a run, under a name with this prefix.
  const dataRuns = runs.filter(({ result }) => result.scenario.startsWith(DATA_PREFIX));
  // An ignored bug may have been found before the one that the user has to fix.
  const failedDataRun = (dataRuns.find(({ isIgnored }) => !isIgnored) ?? dataRuns[0])?.result;
  if (!failedDataRun) return {};
  const folder = `.redlock-chaos/${basename(failedDataRun.folder)}`;
  return { replay: replayCommand(folder, failedDataRun, facts) };
};

/** Claims that the data survives only for the situations in which the invariants were checked. */
const survivalInWords = (
  tested: readonly Answer[],
  isAll: boolean,
  { facts: { data }, subject: { judged } }: TestResults,
): string => {
  const dataCount = tested.filter(({ isOfData }) => isOfData).length;
  const situations = `${isAll ? 'all' : 'the'} ${plural(tested.length, 'tested situation')}`;
  if (dataCount === tested.length) return `Your data survives ${situations}`;
  if (dataCount > 0) {
    return `Your data survives ${plural(dataCount, 'situation')}, and your ${judged} ${tested.length - dataCount} more`;
  }
  return `Your ${judged} survives ${situations}${data && withoutInvariants(tested).length === 0 ? ', and your invariants held' : ''}`;
};

/** For a test that passed: what can still happen to the work. Empty if no question was tested. */
const risksInWords = (results: TestResults): string[] => {
  const { situations: rows, runs } = results;
  const tested = rows.filter(({ outcome }) => outcome !== 'not-tested');
  const harmed = tested.filter(({ outcome }) => outcome !== 'survives');
  if (results.facts.isRacesOnly) {
    const hasWarnings = harmed.some(({ hasOnlyCaveats }) => hasOnlyCaveats);
    return [...(hasWarnings ? ['There are warnings'] : []), 'The test tried races, and no faults'];
  }
  const situations = plural(tested.length, 'tested situation');
  const risks = risksOf(harmed.length > 0 ? harmed.flatMap((row) => row.runs) : runs);
  const canHappen = `Work can ${RISKS.filter((risk) => risks.includes(risk)).join(' or ') || 'go wrong'}`;
  // The serial check has seen differences that prove no bug.
  if (harmed.length > 0 && harmed.every(({ isOfData }) => isOfData)) {
    return [`There are warnings for ${harmed.length} of ${situations}`];
  }
  if (harmed.length > 0) return [`${canHappen} in ${harmed.length} of ${situations}`];
  const survives = survivalInWords(tested, tested.length === rows.length, results);
  return [
    ...(tested.length > 0 ? [survives] : []),
    ...(risks.length > 0 ? [`${canHappen} in other scenarios`] : []),
  ];
};

const bugsInWords = (bugs: readonly ScoredRun[], { facts, subject }: TestResults): string => {
  const { ignored } = facts;
  const mistakes = bugs
    .flatMap((run) => run.mistakes)
    .filter(({ name }) => !ignored.includes(name));
  // Runs with the same mistake count as one bug. A run whose mistake is unknown counts by itself.
  const unnamed = bugs.filter((run) => run.mistakes.length === 0);
  const count = plural(
    new Set(mistakes.map(({ title, breach }) => breach?.label?.id ?? title)).size + unnamed.length,
    'bug',
  );
  if (mistakes.some(isDataBug)) return `Your data can go wrong: your ${subject.noun} has ${count}`;
  const runWithJobBug = bugs.find((run) => run.mistakes.some(isJobBug));
  if (runWithJobBug) {
    return `Your jobs can ${harmOf(runWithJobBug.result).risk}: the application or its queue has ${count}`;
  }
  return `Your ${subject.judged} ${exitCodeOfFailures(bugs) === EXIT.violated ? subject.isUnsafe : 'can stop working'}: it has ${count}`;
};

const exceptionsInWords = (ignored: readonly string[], facts: TestFacts): string => {
  const accepted = findingsOfTest(facts).filter((one) => one.level === 'bug' && !isOpen(one));
  const exceptions = [
    ...(ignored.length > 0 ? [`the ignored ${list(ignored)}`] : []),
    ...(accepted.length > 0 ? [`${accepted.length} that the baseline accepts`] : []),
  ];
  return exceptions.length > 0 ? `, except ${exceptions.join(', and ')}` : '';
};

const headlineOf = (results: TestResults, exitCode: number): Headline => {
  const { runs, answers, facts, subject, isIncomplete, isPart } = results;
  // Runs that do not pass, by the class of their failure. A run without a class proved nothing.
  const failing = (wanted: FailureClass | undefined): ScoredRun[] =>
    runs.filter(({ status, failureClass }) => status !== 'passed' && failureClass === wanted);
  const bugs = failing('bug');
  const unexplained = failing('cause-unknown');
  const slow = failing('too-slow');
  const unproved = failing(undefined);
  const unmet = answers.filter(
    ({ id, outcome, hasOnlyCaveats }) =>
      facts.required.includes(id) &&
      !hasOnlyCaveats &&
      outcome !== 'survives' &&
      outcome !== 'not-tested',
  );
  const failures = [
    bugs.length > 0 && bugsInWords(bugs, results),
    forbiddenWarnings(facts).length > 0 && `Your ${subject.noun} has warnings`,
    unexplained.length > 0 && `${plural(unexplained.length, 'run')} failed for an unknown cause`,
    slow.length > 0 && `Your ${subject.judged} is too slow in ${plural(slow.length, 'run')}`,
    unmet.length > 0 &&
      `Your ${subject.judged} fails --require ${unmet.map(({ id }) => id).join(',')}`,
  ].filter(Boolean);
  if (failures.length > 0) return { colour: 'red', parts: [failures.join('. ')] };
  const ignored = facts.ignored.filter((name) =>
    runs.some(({ mistakes }) => mistakes.some((mistake) => mistake.name === name)),
  );
  const except = exceptionsInWords(ignored, facts);
  if (exitCode === EXIT.asExpected) {
    return {
      colour: 'green',
      parts: [
        [
          `No bugs found${isPart ? ' in this part' : ''}${except}`,
          ...risksInWords(results),
          ...uncomparedInWords(facts.data),
        ].join('. '),
      ],
    };
  }
  if (facts.data?.seenOnce) {
    return {
      colour: 'yellow',
      parts: [`No full answer: ${unconfirmedInWords(facts.data.seenOnce)}`],
    };
  }
  const gap = isIncomplete
    ? 'not all runs could be made'
    : unproved.length > 0 && `${plural(unproved.length, 'run')} proved nothing`;
  // "No bugs" would reassure the reader, although nothing has been tested.
  const hasAnyResult =
    results.situations.some(({ outcome }) => outcome !== 'not-tested') ||
    runs.some(({ result }) => result.verdict !== 'inconclusive');
  const soFar = hasAnyResult
    ? `No bugs found so far${except}`
    : 'Nothing has been tested to the end, so this says nothing about bugs';
  return { colour: 'yellow', parts: [`No full answer${gap ? `: ${gap}` : ''}. ${soFar}`] };
};

export const testVerdictOf = (results: TestResults): TestVerdict => {
  const { facts, runs, situations, subject, isIncomplete } = results;
  const cutOff = situations.filter(({ effect }) => effect === ENDED_EARLY);
  const workLeft = isIncomplete ? undefined : workLeftOf(facts, cutOff, subject);
  const findings = findingsOfTest(facts);
  const objections: TestObjection[] = [
    ...failuresSeenOnce(facts),
    ...unjudgedRequests(facts),
    ...brokenReplays(facts),
    ...forbiddenWarnings(facts),
    ...unmetRequirements(results),
    ...(workLeft === undefined
      ? []
      : [
          {
            title: 'the test is complete',
            text: workLeft.reason,
            unfinished: workLeft.unfinished,
            exitCode: EXIT.inconclusive,
          },
        ]),
  ];
  const codeOf = (run: ScoredRun): number => {
    if (run.status === 'passed') return EXIT.asExpected;
    if (run.failureClass) return exitCodeOfFailures([run]);
    return run.result.exitCode === EXIT.infrastructure ? EXIT.infrastructure : EXIT.inconclusive;
  };
  const codes = [
    ...runs.map(codeOf),
    ...objections.map(({ exitCode }) => exitCode),
    ...(isIncomplete ? [EXIT.infrastructure] : []),
  ];
  const exitCode = EXIT_CODE_PRIORITY.find((code) => codes.includes(code)) ?? EXIT.asExpected;
  const races = unfinishedRaces(facts.data);
  const isUnfinished = (row: Answer): boolean =>
    cutOff.includes(row) || (row.question === subject.race && races.length > 0);
  const gaps = [
    // After an error or Ctrl-C, no objection lists the work that is left.
    ...(workLeft ? [] : races),
    ...gapsOfTest({
      runs: runs.map(({ result }) => result),
      rows: situations.filter((row) => workLeft === undefined || !isUnfinished(row)),
      facts,
      subject,
    }),
  ];
  const pin = exitCode === EXIT.asExpected && pinOf(results);
  return {
    findings,
    counts: countsInWords(findings, facts.data?.pairs?.raced),
    toAccept: `${facts.baseline ? '' : '--baseline accepted.yaml '}--update-baseline`,
    exitCode,
    headline: headlineOf(results, exitCode),
    objections,
    remedies: remediesOf(runs, situations, facts, subject),
    // The objection already says that nothing else was tested.
    untested: facts.endedBy === CALLS_IN_TURN ? [] : gaps,
    method: dataInWords(facts),
    sweep: sweepInWords(facts.sweep),
    ...pin,
    ...replayOf(results),
  };
};

export const PIN_IN_WORDS = 'To guard these passes against regressions, add';
