/**
 * Writes the headline of `run`: the result of the whole command in one sentence, such as "Your lock
 * is not safe: a bug shows in 2 of 21 runs". It names the worst thing that was found, and never
 * denies a mistake, even if the user has accepted it.
 */

import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { plural } from '../../model/phrases.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { SLOW } from '../../model/verdict.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { shortTitleOf } from '../outcome/run-in-words.ts';
import type { Colour } from '../outcome/verdict-in-words.ts';
import { scenariosOf } from './entries.ts';
import type { GroupName } from './groups.ts';
import { caveatsOf } from './job-notes.ts';
import { isSuspect } from './question-evidence.ts';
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
  /**
   * The runs in one group of the report. `unproved` runs proved nothing, and `known` runs were
   * unsafe as their scenario expects. An accepted failure is not in the group of its cause, such as
   * `bugs`.
   */
  readonly inGroup: (name: GroupName) => readonly ScoredRun[];
  /** The command could not make all runs. */
  readonly isIncomplete: boolean;
  /** Only earlier failures were run, so the runs cannot show that the lock is safe. */
  readonly isRepeat: boolean;
  /** How many situations apply to a custom lock, and how many of those were not tested. */
  readonly situations: { readonly all: number; readonly untested: number };
  readonly subject: SubjectWords;
}

const NAMES_SHOWN = 3;

const runsOfClass = (runs: readonly ScoredRun[], wanted: FailureClass): ScoredRun[] =>
  runs.filter(({ failureClass }) => failureClass === wanted);

const firstScenarios = (runs: readonly ScoredRun[]): Headline['parts'] => {
  const names = scenariosOf(runs);
  const hiddenCount = names.length - NAMES_SHOWN;
  return [
    ...names
      .slice(0, NAMES_SHOWN)
      .flatMap((name, index) => (index === 0 ? [{ name }] : [', ', { name }])),
    ...(hiddenCount > 0 ? [` and ${hiddenCount} more`] : []),
  ];
};

/** Clauses on what keeps the answer from being complete. */
const gapsIn = ({ inGroup, isIncomplete }: HeadlineFacts): string[] => [
  ...(inGroup('unproved').length > 0
    ? [`${plural(inGroup('unproved').length, 'run')} proved nothing`]
    : []),
  ...(isIncomplete ? ['not all runs could be made'] : []),
];

/** `a`, `a, and b`, `a, b, and c`. */
const joinClauses = (all: readonly string[]): string =>
  all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')}, and ${all.at(-1)}`;

/**
 * The headline for failures that fail the command and are not known to be harmless, or undefined if
 * there are none. It also mentions runs that proved nothing, because they affect the exit code too.
 */
const failureHeadline = (
  facts: HeadlineFacts,
  shareInWords: (subset: readonly ScoredRun[]) => string,
): Headline | undefined => {
  const { judged, isUnsafe } = facts.subject;
  const bugs = facts.inGroup('bugs');
  const unexplained = facts.inGroup('cause-unknown');
  const slow = facts.inGroup('slow');
  const withGaps = (colour: Colour, ...all: string[]): Headline => ({
    colour,
    parts: [joinClauses([...all, ...gapsIn(facts)])],
  });
  if (bugs.length > 0) {
    const harm = bugs.some(({ result }) => result.verdict === 'violated')
      ? isUnsafe
      : 'can stop working';
    // Bugs are told apart by their titles. A run whose bug has no title counts as a bug of its own.
    const distinctBugs = new Set(
      bugs.flatMap(({ mistakes, index }) =>
        mistakes.length > 0 ? mistakes.map(({ title }) => title) : `${index}`,
      ),
    );
    const isOneBug = distinctBugs.size === 1;
    const unexplainedClause =
      unexplained.length > 0 ? [`${unexplained.length} more failed for an unknown cause`] : [];
    return withGaps(
      'red',
      `Your ${judged} ${harm}: ${isOneBug ? 'a bug shows' : 'bugs show'} in ${shareInWords(bugs)}`,
      ...unexplainedClause,
    );
  }
  if (unexplained.length > 0) {
    return withGaps('red', `${shareInWords(unexplained)} failed for an unknown cause`);
  }
  return slow.length > 0
    ? withGaps('yellow', `Your ${judged} is too slow in ${shareInWords(slow)}`)
    : undefined;
};

/**
 * The headline if `failureHeadline` has none, but the lock cannot be called bug-free: its failures
 * were accepted or expected, or the runs were inconclusive. Otherwise undefined.
 */
const doubtfulHeadline = (
  { runs, inGroup, subject: { judged, isUnsafe } }: HeadlineFacts,
  shareInWords: (subset: readonly ScoredRun[]) => string,
): Headline | undefined => {
  const excuseOf = (subset: readonly ScoredRun[]): string =>
    subset.every(({ word }) => word === 'ACCEPTED') ? 'accepted' : 'known';
  const bugs = runsOfClass(runs, 'bug');
  const unexplained = runsOfClass(runs, 'cause-unknown');
  if (bugs.length > 0) {
    return {
      colour: 'yellow',
      parts: [`Your ${judged} has ${excuseOf(bugs)} bugs, in `, ...firstScenarios(bugs)],
    };
  }
  if (unexplained.length > 0) {
    return {
      colour: 'yellow',
      parts: [
        `Your ${judged} has ${excuseOf(unexplained)} failures of unknown cause, in `,
        ...firstScenarios(unexplained),
      ],
    };
  }
  // These runs proved nothing, but saw a sign of failure, such as a lost lock.
  const suspects = runs.filter(isSuspect);
  if (suspects.length > 0) {
    return {
      colour: 'yellow',
      parts: [
        `Your ${judged} may have failed in `,
        ...firstScenarios(suspects),
        ', but that is not proved',
      ],
    };
  }
  if (inGroup('known').length > 0) {
    return {
      colour: 'yellow',
      parts: [`Your ${judged} ${isUnsafe} in ${shareInWords(inGroup('known'))}, as expected`],
    };
  }
  if (inGroup('unproved').length === runs.length) {
    return { colour: 'yellow', parts: ['No answer: no run proved anything'] };
  }
  return undefined;
};

const noBugHeadline = (
  facts: HeadlineFacts,
  shareInWords: (subset: readonly ScoredRun[]) => string,
): Headline => {
  const {
    runs,
    isRepeat,
    situations,
    subject: { judged, peer },
  } = facts;
  const precautionCount = new Set(
    runsOfClass(runs, 'precaution').map(({ result }) => result.precaution),
  ).size;
  const limits = runsOfClass(runs, 'limit');
  const reservations = [
    ...(precautionCount > 0 ? [`it lacks ${plural(precautionCount, 'precaution')}`] : []),
    ...(limits.length > 0 ? [`${shareInWords(limits)} hit a limit of this kind of ${peer}`] : []),
    ...new Set(
      caveatsOf(runs).map(({ caveat }) =>
        caveat === SLOW ? 'it can be slow to recover' : 'work may be lost or repeated',
      ),
    ),
    ...gapsIn(facts),
  ];
  const { all, untested } = situations;
  const verb = untested === 1 ? 'was' : 'were';
  const untestedClause =
    untested > 0 ? [`${untested} of ${all} situations ${verb} not tested`] : [];
  const allRuns = runs.length === 1 ? 'its only run' : `all ${runs.length} runs`;
  const passed = isRepeat ? `${shareInWords(runs)} passed` : `Your ${judged} passed ${allRuns}`;
  const noBug = `No bug found in ${isRepeat ? 'these runs' : `your ${judged}`}`;
  const start = reservations.length > 0 ? noBug : passed;
  const qualification = joinClauses([...reservations, ...untestedClause]);
  const end = untestedClause.length === 0 ? `. All ${all} situations were tested` : '';
  return qualification === ''
    ? { colour: 'green', parts: [`${start}${end}`] }
    : { colour: 'yellow', parts: [`${start}, but ${qualification}${end}`] };
};

const customLockHeadline = (facts: HeadlineFacts): Headline => {
  const shareInWords = (subset: readonly ScoredRun[]): string =>
    `${subset.length} of ${plural(facts.runs.length, 'run')}`;
  return (
    failureHeadline(facts, shareInWords) ??
    doubtfulHeadline(facts, shareInWords) ??
    noBugHeadline(facts, shareInWords)
  );
};

/** The headline for built-in locks, or for several locks. */
const mixedLocksHeadline = (facts: HeadlineFacts): Headline => {
  const { runs, inGroup } = facts;
  const all = plural(runs.length, 'run');
  const failedCount = (
    ['bugs', 'cause-unknown', 'precautions', 'unexpected', 'slow', 'limits'] as const
  ).flatMap(inGroup).length;
  const gaps = gapsIn(facts);
  if (failedCount > 0) {
    return { colour: 'red', parts: [[`${failedCount} of ${all} failed`, ...gaps].join(', and ')] };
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

/** The headline of a single run is its verdict. */
const singleRunHeadline = ({ result, word, colour, status }: ScoredRun): Headline => {
  const parts = [
    result.scenario === '' ? 'Your logs' : { name: shortTitleOf(result) },
    `: ${word}`,
  ];
  // A green verdict on a run that does not pass needs an explanation.
  const isSafeButNotPassed = colour === 'green' && status !== 'passed';
  if (!isSafeButNotPassed) {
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

const chooseHeadline = (facts: HeadlineFacts, isSingleRun: boolean): Headline => {
  const { runs } = facts;
  const [first] = runs;
  if (!first)
    return {
      colour: 'red',
      parts: [facts.isIncomplete ? 'No result: the command did not finish' : 'No run was made'],
    };
  if (isSingleRun && !facts.isIncomplete) return singleRunHeadline(first);
  return runs.every(({ result }) => isCustomLock(result) && result.lock === first.result.lock)
    ? customLockHeadline(facts)
    : mixedLocksHeadline(facts);
};

const ONLY_REPEATED = '. Only earlier failures were repeated: run everything for the full answer';

export const headlineOf = (facts: HeadlineFacts, isSingleRun: boolean): Headline => {
  const { colour, parts } = chooseHeadline(facts, isSingleRun);
  if (!facts.isRepeat || facts.runs.length === 0) return { colour, parts };
  return { colour: colour === 'green' ? 'yellow' : colour, parts: [...parts, ONLY_REPEATED] };
};
