/** The answer of a command in one sentence. It never denies a mistake that a result holds, accepted or not. */
import { plural } from '../../model/phrases.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { findingOf } from '../outcome/open-finding.ts';
import { titleOf } from '../outcome/run-in-words.ts';
import type { Colour } from '../outcome/verdict-in-words.ts';
import { scenariosOf } from './entries.ts';
import { type GroupName, lacksPrecaution } from './groups.ts';
import type { ScoredRun } from './scored-run.ts';

export interface Headline {
  readonly colour: Colour;
  /** Our own words, and names from the user, which each format must escape in its own way. */
  readonly parts: readonly (string | { readonly name: string })[];
}

export const headlineInWords = ({ parts }: Headline, quote: (name: string) => string = (name) => name): string =>
  parts.map((part) => (typeof part === 'string' ? part : quote(part.name))).join('');

export interface HeadlineFacts {
  readonly runs: readonly ScoredRun[];
  readonly inGroup: (name: GroupName) => readonly ScoredRun[];
  /** The command could not make all runs. */
  readonly isIncomplete: boolean;
  /** Only earlier failures were run, so the runs cannot clear the lock. */
  readonly isRepeat: boolean;
}

const NAMES_SHOWN = 3;

const firstScenarios = (runs: readonly ScoredRun[]): Headline['parts'] => {
  const names = scenariosOf(runs);
  const more = names.length - NAMES_SHOWN;
  return [
    ...names.slice(0, NAMES_SHOWN).flatMap((name, index) => (index === 0 ? [{ name }] : [', ', { name }])),
    ...(more > 0 ? [` and ${more} more`] : []),
  ];
};

/** A failure is the lock's own unless its result says that every lock of its kind has it. */
const holdsMistake = ({ result: { mistakes }, word }: ScoredRun): boolean =>
  mistakes === undefined ? word === 'ACCEPTED' : mistakes.length > 0;

const gapsIn = ({ inGroup, isIncomplete }: HeadlineFacts): string[] => [
  ...(inGroup('unproved').length > 0 ? [`${plural(inGroup('unproved').length, 'run')} proved nothing`] : []),
  ...(isIncomplete ? ['not all runs could be made'] : []),
];

const ofCustomLock = (facts: HeadlineFacts): Headline => {
  const { runs, inGroup, isRepeat } = facts;
  const share = (some: readonly ScoredRun[]): string => `${some.length} of ${plural(runs.length, 'run')}`;
  const bugs = inGroup('bugs');
  if (bugs.length > 0) {
    const harm = bugs.some(({ result }) => result.verdict === 'violated') ? 'is not safe' : 'can stop working';
    const isOne =
      new Set(bugs.flatMap(({ mistakes, index }) => (mistakes.length > 0 ? mistakes.map(({ title }) => title) : `${index}`))).size === 1;
    return { colour: 'red', parts: [`Your lock ${harm}: ${isOne ? 'a bug shows' : 'bugs show'} in ${share(bugs)}`] };
  }
  if (inGroup('slow').length > 0) return { colour: 'yellow', parts: [`Your lock is too slow in ${share(inGroup('slow'))}`] };
  const excused = runs.filter((run) => holdsMistake(run) && !lacksPrecaution(run));
  if (excused.length > 0) {
    const excuse = excused.every(({ word }) => word === 'ACCEPTED') ? 'accepted' : 'known';
    return { colour: 'yellow', parts: [`Your lock has ${excuse} bugs, in `, ...firstScenarios(excused)] };
  }
  const suspects = runs.filter(({ result }) => result.verdict === 'inconclusive' && findingOf(result) !== undefined);
  if (suspects.length > 0) return { colour: 'yellow', parts: ['Your lock may have a bug: see ', ...firstScenarios(suspects)] };
  if (inGroup('known').length > 0) return { colour: 'yellow', parts: [`Your lock is not safe in ${share(inGroup('known'))}, as expected`] };
  if (inGroup('unproved').length === runs.length) return { colour: 'yellow', parts: ['No answer: no run proved anything'] };
  const limits = [...inGroup('limits'), ...inGroup('accepted').filter((run) => !lacksPrecaution(run))];
  const precautions = new Set(runs.filter(lacksPrecaution).map(({ result }) => result.precaution)).size;
  const reservations = [
    ...(precautions > 0 ? [`it lacks ${plural(precautions, 'precaution')}`] : []),
    ...(limits.length > 0 ? [`${share(limits)} hit a limit of this kind of lock`] : []),
    ...gapsIn(facts),
  ];
  const subject = isRepeat ? 'these runs' : 'your lock';
  if (reservations.length > 0) return { colour: 'yellow', parts: [`No bug found in ${subject}, but ${reservations.join(', and ')}`] };
  if (isRepeat) return { colour: 'green', parts: [`${share(runs)} passed`] };
  return { colour: 'green', parts: [`Your lock passed ${runs.length === 1 ? 'its only run' : `all ${runs.length} runs`}`] };
};

const ofAnyLocks = (facts: HeadlineFacts): Headline => {
  const { runs, inGroup } = facts;
  const all = plural(runs.length, 'run');
  const failed = (['bugs', 'precautions', 'unexpected', 'slow', 'limits'] as const).flatMap(inGroup).length;
  const gaps = gapsIn(facts);
  if (failed > 0) return { colour: 'red', parts: [[`${failed} of ${all} failed`, ...gaps].join(', and ')] };
  const passed = runs.filter(({ status }) => status === 'passed').length;
  const failures = [
    ...(inGroup('known').length > 0 ? [`${inGroup('known').length} known unsafe`] : []),
    ...(inGroup('accepted').length > 0 ? [plural(inGroup('accepted').length, 'accepted failure')] : []),
  ];
  const summary = `${passed} of ${all} came out as expected${failures.length > 0 ? ` (${failures.join(', ')})` : ''}`;
  return { colour: gaps.length > 0 ? 'yellow' : 'green', parts: [gaps.length > 0 ? `${summary}, but ${gaps.join(', and ')}` : summary] };
};

/** A single run has its own word. */
const ofOneRun = ({ result, word, colour, status }: ScoredRun): Headline => {
  const parts = [result.scenario === '' ? 'Your logs' : { name: titleOf(result) }, `: ${word}`];
  if (colour !== 'green' || status === 'passed') return { colour: word === 'ACCEPTED' ? 'yellow' : colour, parts };
  return { colour: 'yellow', parts: [...parts, result.asExpected ? ', but the run ended with an error' : ', but a failure was expected'] };
};

const ofRuns = (facts: HeadlineFacts, isAlone: boolean): Headline => {
  const { runs } = facts;
  const [first] = runs;
  if (!first) return { colour: 'red', parts: ['No run was made'] };
  if (isAlone && !facts.isIncomplete) return ofOneRun(first);
  return runs.every(({ result }) => isCustomLock(result) && result.lock === first.result.lock) ? ofCustomLock(facts) : ofAnyLocks(facts);
};

const ONLY_REPEATED = '. Only earlier failures were repeated: run everything for the full answer';

/** `isAlone`: the command had one run, and skipped none. */
export const headlineOf = (facts: HeadlineFacts, isAlone: boolean): Headline => {
  const { colour, parts } = ofRuns(facts, isAlone);
  if (!facts.isRepeat || facts.runs.length === 0) return { colour, parts };
  return { colour: colour === 'green' ? 'yellow' : colour, parts: [...parts, ONLY_REPEATED] };
};
