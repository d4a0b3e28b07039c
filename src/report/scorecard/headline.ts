/**
 * The answer of a command in one sentence. It never denies a mistake that a result holds, accepted
 * or not.
 */

import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { plural } from '../../model/phrases.ts';
import { QUESTION_IDS } from '../../model/question.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { shortTitleOf } from '../outcome/run-in-words.ts';
import type { Colour } from '../outcome/verdict-in-words.ts';
import { isSuspect } from './answers.ts';
import { scenariosOf } from './entries.ts';
import type { GroupName } from './groups.ts';
import { caveatsOf } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

export interface Headline {
  readonly colour: Colour;
  /** Our own words, and names from the user, which each format must escape in its own way. */
  readonly parts: readonly (string | { readonly name: string })[];
}

export const headlineInWords = (
  { parts }: Headline,
  quote: (name: string) => string = (name) => name,
): string => parts.map((part) => (typeof part === 'string' ? part : quote(part.name))).join('');

export interface HeadlineFacts {
  readonly runs: readonly ScoredRun[];
  readonly inGroup: (name: GroupName) => readonly ScoredRun[];
  /** The command could not make all runs. */
  readonly isIncomplete: boolean;
  /** Only earlier failures were run, so the runs cannot clear the lock. */
  readonly isRepeat: boolean;
  /** The number of untested questions about a custom lock. */
  readonly openQuestions: number;
}

const NAMES_SHOWN = 3;

const firstScenarios = (runs: readonly ScoredRun[]): Headline['parts'] => {
  const names = scenariosOf(runs);
  const more = names.length - NAMES_SHOWN;
  return [
    ...names
      .slice(0, NAMES_SHOWN)
      .flatMap((name, index) => (index === 0 ? [{ name }] : [', ', { name }])),
    ...(more > 0 ? [` and ${more} more`] : []),
  ];
};

const gapsIn = ({ inGroup, isIncomplete }: HeadlineFacts): string[] => [
  ...(inGroup('unproved').length > 0
    ? [`${plural(inGroup('unproved').length, 'run')} proved nothing`]
    : []),
  ...(isIncomplete ? ['not all runs could be made'] : []),
];

/** `a`, `a, and b`, `a, b, and c`. */
const clauses = (all: readonly string[]): string =>
  all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')}, and ${all.at(-1)}`;

/**
 * The failures that make the command fail, and are not known to be harmless. A run without proof
 * decides the exit code too, so it is named.
 */
const ofFailures = (
  facts: HeadlineFacts,
  share: (some: readonly ScoredRun[]) => string,
): Headline | undefined => {
  const bugs = facts.inGroup('bugs');
  const unexplained = facts.inGroup('cause-unknown');
  const slow = facts.inGroup('slow');
  const withGaps = (colour: Colour, ...all: string[]): Headline => ({
    colour,
    parts: [clauses([...all, ...gapsIn(facts)])],
  });
  if (bugs.length > 0) {
    const harm = bugs.some(({ result }) => result.verdict === 'violated')
      ? 'is not safe'
      : 'can stop working';
    const isOne =
      new Set(
        bugs.flatMap(({ mistakes, index }) =>
          mistakes.length > 0 ? mistakes.map(({ title }) => title) : `${index}`,
        ),
      ).size === 1;
    const others =
      unexplained.length > 0 ? [`${unexplained.length} more failed for an unknown cause`] : [];
    return withGaps(
      'red',
      `Your lock ${harm}: ${isOne ? 'a bug shows' : 'bugs show'} in ${share(bugs)}`,
      ...others,
    );
  }
  if (unexplained.length > 0) {
    return withGaps('red', `${share(unexplained)} failed for an unknown cause`);
  }
  return slow.length > 0
    ? withGaps('yellow', `Your lock is too slow in ${share(slow)}`)
    : undefined;
};

const ofCustomLock = (facts: HeadlineFacts): Headline => {
  const { runs, inGroup, isRepeat, openQuestions } = facts;
  const share = (some: readonly ScoredRun[]): string =>
    `${some.length} of ${plural(runs.length, 'run')}`;
  const ofClass = (wanted: FailureClass): ScoredRun[] =>
    runs.filter(({ failureClass }) => failureClass === wanted);
  const failures = ofFailures(facts, share);
  if (failures) return failures;
  const excuseOf = (some: readonly ScoredRun[]): string =>
    some.every(({ word }) => word === 'ACCEPTED') ? 'accepted' : 'known';
  const bugs = ofClass('bug');
  const unexplained = ofClass('cause-unknown');
  if (bugs.length > 0) {
    return {
      colour: 'yellow',
      parts: [`Your lock has ${excuseOf(bugs)} bugs, in `, ...firstScenarios(bugs)],
    };
  }
  if (unexplained.length > 0) {
    return {
      colour: 'yellow',
      parts: [
        `Your lock has ${excuseOf(unexplained)} failures of unknown cause, in `,
        ...firstScenarios(unexplained),
      ],
    };
  }
  const suspects = runs.filter(isSuspect);
  if (suspects.length > 0) {
    return {
      colour: 'yellow',
      parts: [
        'Your lock may have failed in ',
        ...firstScenarios(suspects),
        ', but that is not proved',
      ],
    };
  }
  if (inGroup('known').length > 0) {
    return {
      colour: 'yellow',
      parts: [`Your lock is not safe in ${share(inGroup('known'))}, as expected`],
    };
  }
  if (inGroup('unproved').length === runs.length) {
    return { colour: 'yellow', parts: ['No answer: no run proved anything'] };
  }
  const precautions = new Set(ofClass('precaution').map(({ result }) => result.precaution)).size;
  const reservations = [
    ...(precautions > 0 ? [`it lacks ${plural(precautions, 'precaution')}`] : []),
    ...(ofClass('limit').length > 0
      ? [`${share(ofClass('limit'))} hit a limit of this kind of lock`]
      : []),
    ...(caveatsOf(runs).length > 0 ? ['work may be lost or repeated'] : []),
    ...gapsIn(facts),
  ];
  const all = QUESTION_IDS.length;
  const open =
    openQuestions > 0
      ? [`${openQuestions} of ${all} questions ${openQuestions === 1 ? 'is' : 'are'} open`]
      : [];
  const passed = isRepeat
    ? `${share(runs)} passed`
    : `Your lock passed ${runs.length === 1 ? 'its only run' : `all ${runs.length} runs`}`;
  const start =
    reservations.length > 0 ? `No bug found in ${isRepeat ? 'these runs' : 'your lock'}` : passed;
  const but = clauses([...reservations, ...open]);
  const end = open.length === 0 ? `. All ${all} questions were tested` : '';
  return {
    colour: but === '' ? 'green' : 'yellow',
    parts: [`${start}${but && `, but ${but}`}${end}`],
  };
};

const ofAnyLocks = (facts: HeadlineFacts): Headline => {
  const { runs, inGroup } = facts;
  const all = plural(runs.length, 'run');
  const failed = (
    ['bugs', 'cause-unknown', 'precautions', 'unexpected', 'slow', 'limits'] as const
  ).flatMap(inGroup).length;
  const gaps = gapsIn(facts);
  if (failed > 0) {
    return { colour: 'red', parts: [[`${failed} of ${all} failed`, ...gaps].join(', and ')] };
  }
  const passed = runs.filter(({ status }) => status === 'passed').length;
  const failures = [
    ...(inGroup('known').length > 0 ? [`${inGroup('known').length} known unsafe`] : []),
    ...(inGroup('accepted').length > 0
      ? [plural(inGroup('accepted').length, 'accepted failure')]
      : []),
  ];
  const summary = `${passed} of ${all} came out as expected${failures.length > 0 ? ` (${failures.join(', ')})` : ''}`;
  return {
    colour: gaps.length > 0 ? 'yellow' : 'green',
    parts: [gaps.length > 0 ? `${summary}, but ${gaps.join(', and ')}` : summary],
  };
};

/** A single run has its own word. */
const ofOneRun = ({ result, word, colour, status }: ScoredRun): Headline => {
  const parts = [
    result.scenario === '' ? 'Your logs' : { name: shortTitleOf(result) },
    `: ${word}`,
  ];
  if (colour !== 'green' || status === 'passed') {
    return { colour: word === 'ACCEPTED' ? 'yellow' : colour, parts };
  }
  return {
    colour: 'yellow',
    parts: [
      ...parts,
      result.asExpected ? ', but the run ended with an error' : ', but a failure was expected',
    ],
  };
};

const ofRuns = (facts: HeadlineFacts, isAlone: boolean): Headline => {
  const { runs } = facts;
  const [first] = runs;
  if (!first) return { colour: 'red', parts: ['No run was made'] };
  if (isAlone && !facts.isIncomplete) return ofOneRun(first);
  return runs.every(({ result }) => isCustomLock(result) && result.lock === first.result.lock)
    ? ofCustomLock(facts)
    : ofAnyLocks(facts);
};

const ONLY_REPEATED = '. Only earlier failures were repeated: run everything for the full answer';

/** `isAlone`: the command had one run, and skipped none. */
export const headlineOf = (facts: HeadlineFacts, isAlone: boolean): Headline => {
  const { colour, parts } = ofRuns(facts, isAlone);
  if (!facts.isRepeat || facts.runs.length === 0) return { colour, parts };
  return { colour: colour === 'green' ? 'yellow' : colour, parts: [...parts, ONLY_REPEATED] };
};
