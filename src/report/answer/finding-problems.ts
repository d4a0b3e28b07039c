/** Turns what the trials of the data have found into problems. */

import { basename } from 'node:path';
import { INTERRUPTED_WRITE } from '../../model/data.ts';
import { HARMS, type Harm } from '../../model/harm.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { asClause, asSentence } from '../../model/phrases.ts';
import type { SeenOnce } from '../../model/stored/data-facts.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import { failureInWords } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { findingBehind } from '../outcome/finding-behind.ts';
import type { CommandRuns } from '../report.ts';
import { codeInWords } from './code-in-words.ts';
import { findingsAmong, type JoinedFinding } from './findings.ts';
import { type ExplainedProblem, harmOfProblem, type Offer, plainProblem } from './problem.ts';

const MAX_PAIRS = 6;
/** The only bug of these trials that harms no data. */
const BLOCKED_LOCK = 'data:blocked-lock';

/** @param racesOnlyAim the races are played only to find the places for the chosen faults */
const harmOf = ({ id, level, breach }: Occurrence, racesOnlyAim: boolean): Harm => {
  if (level === 'bug') return breach.name === BLOCKED_LOCK ? 'blocked' : 'wrong-data';
  if (level === 'warning') return breach.label?.harm ?? 'warning';
  return racesOnlyAim && id.startsWith('race') ? 'none' : 'seen-once';
};

const requestsInWords = ({ breach, title, fault, pairs: all }: JoinedFinding): string[] => {
  // These faults meet one request, which races with no other.
  const isOfOne = fault === LOST_WRITE || fault === INTERRUPTED_WRITE;
  const [first, ...others] = all.map((pair) =>
    isOfOne ? pair.replace(/ with itself$/, '') : pair,
  );
  const hiddenCount = others.length - MAX_PAIRS;
  const shown = hiddenCount > 1 ? [...others.slice(0, MAX_PAIRS), `${hiddenCount} more`] : others;
  // A breach has a title of its own, which names its requests and then its cause. The finding's
  // title may add the harm to that cause, or leave out a part of it.
  const cause = breach.title?.replace(/^.*?: /, '').toLowerCase() ?? '';
  const titleAddsNothing =
    title.toLowerCase().includes(cause) || cause.endsWith(title.toLowerCase());
  const marked = breach.proof.find(({ decides }) => decides === 'write');
  const lag = marked ? `, if the replica misses ${marked.text}` : ', if the replica lags';
  const condition = fault === LOST_WRITE ? lag : '';
  const label = isOfOne ? `Request: ${first}${condition}` : `Requests: ${first}`;
  const requests = first && titleAddsNothing ? label : breach.title;
  const more = others.length > 0 ? ` It also shows in: ${shown.join('; ')}.` : '';
  return requests ? [`${requests}.${more}`] : [];
};

/** There is no recheck of a failure that was seen once, or of a run that is read without its test. */
const offersOf = ({ id, level, pairs }: JoinedFinding): Offer[] => [
  ...(level === 'seen-once' || pairs.length === 0
    ? []
    : [['To check a fix:', `npx redlock-chaos test --recheck ${id}`] as const]),
  ['To repeat it:', `npx redlock-chaos run --replay ${id}`],
];

const TOPICS: Readonly<Record<string, 'lock' | 'work'>> = {
  failover: 'lock',
  [LOST_WRITE]: 'work',
  [INTERRUPTED_WRITE]: 'work',
};

/** The proof may come from another fault than the failover, which has done the same harm. */
const topicOf = (
  { breach }: JoinedFinding,
  occurrences: readonly Occurrence[],
): 'lock' | 'work' | undefined => {
  if (breach.name === BLOCKED_LOCK) return 'lock';
  const [topic] = occurrences.flatMap(({ fault }) => (fault && TOPICS[fault]) || []);
  return topic && breach.label?.harm ? 'work' : topic;
};

const problemOf = (
  finding: JoinedFinding,
  occurrences: readonly Occurrence[],
  { runs: all, test }: Pick<CommandRuns, 'runs' | 'test'>,
): ExplainedProblem => {
  const { id, alias, title, level, breach, fault, notes, folders, places } = finding;
  const runOf = (folder: string): RunResult[] =>
    all.filter((run) => basename(run.folder) === folder);
  const runs = [...new Set(folders)].flatMap(runOf);
  const sightings = occurrences.map((one) => ({
    where: one.pair || 'run',
    harm: harmOf(one, test?.only !== undefined),
    columns: one.columns,
    excuse: one.accepted ?? runOf(one.folder)[0]?.accepted,
  }));
  const { word } = HARMS[harmOfProblem({ sightings })];
  const isLimit = breach.label?.harm && fault === LOST_WRITE;
  const isBlock = breach.name === BLOCKED_LOCK;
  const [proving] = runOf(finding.folder);
  return {
    id,
    alias,
    name: level === 'bug' ? breach.name : undefined,
    cause: level === 'bug' ? 'bug' : (isLimit && 'limit') || undefined,
    title,
    news:
      level === 'bug'
        ? `${isBlock ? 'Your service can stop' : 'Your data can go wrong'}: ${asClause(title)}`
        : undefined,
    inShort: fault === LOST_WRITE ? `${word} if the replica lags` : undefined,
    topic: topicOf(finding, occurrences),
    sightings,
    effects: [
      ...(level === 'seen-once' ? ['It was seen once, and is not confirmed.'] : []),
      ...codeInWords(breach.code, places),
      ...requestsInWords(finding),
    ],
    seen: [...notes, ...(breach.summary ? [breach.summary] : [])],
    proof: breach,
    finding: proving && findingBehind(proving),
    advice: breach.advice ? [{ text: breach.advice }] : [],
    offers: offersOf(finding),
    runs,
  };
};

/** A failure whose proof the judge could not build has no occurrence. */
const problemSeenOnce = ({ why, folder, ...seen }: SeenOnce): ExplainedProblem =>
  plainProblem(
    `seen-once:${seen.trial.replace(/-.*/, '')}`,
    'seen-once',
    asSentence(failureInWords(seen, ` in the trial ${seen.trial}`)),
    [
      `It was seen once, but ${why}.`,
      `Its evidence: npx redlock-chaos report .redlock-chaos/${basename(folder)}`,
    ],
  );

/** A failover that takes a lock away forgets the waiting jobs too, as the trial of a lost write does. */
const repeatsLostWrite = (one: Occurrence, all: readonly Occurrence[]): boolean =>
  one.fault === 'failover' &&
  one.level === 'warning' &&
  one.breach.label?.harm !== undefined &&
  all.some(
    ({ fault, pair, breach }) => fault === LOST_WRITE && pair === one.pair && breach.label?.harm,
  );

export const findingProblemsOf = (
  occurrences: readonly Occurrence[],
  results: Pick<CommandRuns, 'runs' | 'test'>,
): ExplainedProblem[] => [
  ...findingsAmong(occurrences.filter((one) => !repeatsLostWrite(one, occurrences))).map(
    (finding) =>
      problemOf(
        finding,
        occurrences.filter(({ id }) => id === finding.id),
        results,
      ),
  ),
  ...(results.test?.data?.seenOnce ?? [])
    .filter(({ folder }) => !occurrences.some((one) => one.folder === basename(folder)))
    .map(problemSeenOnce),
];
