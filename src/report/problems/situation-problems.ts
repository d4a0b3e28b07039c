/** Turns what the trials and the scenarios have found into problems. */

import { type ForgottenKeys, LOST_WRITE } from '../../model/lost-writes.ts';
import { asSentence } from '../../model/phrases.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { lacksWork } from '../scorecard/answer.ts';
import { linesToEdit, placeInWords } from '../scorecard/code-in-words.ts';
import { isApplicationBug } from '../scorecard/data-answers.ts';
import type { ScorecardEntry } from '../scorecard/entries.ts';
import { forgottenKeysInWords } from '../scorecard/failover-answer.ts';
import type { TestFinding } from '../scorecard/findings.ts';
import { caveatInWords, caveatsOf } from '../scorecard/job-notes.ts';
import { lostJobNotesOf } from '../scorecard/lost-jobs.ts';
import { failoverRowOf, type Group, type Scorecard } from '../scorecard/scorecard.ts';
import { remarksOfTest } from '../scorecard/test-notes.ts';
import { sentencesIn, textProblem, type UnnumberedProblem } from './problem.ts';

const LEVELS = { bug: 'failure', 'seen-once': 'unsure', warning: 'warning' } as const;

const harmOfLostWrite = ({ level }: TestFinding, { data }: TestFacts): string => {
  const { lost, late } = data?.faults[LOST_WRITE] ?? {};
  if (level === 'bug') return 'goes wrong';
  if (level === 'warning' && lost) return 'lost';
  return level === 'warning' && late ? 'unfinished' : 'at risk';
};

const topicOf = (finding: TestFinding, facts: TestFacts): UnnumberedProblem['topic'] => {
  if (finding.fault === 'failover') return { name: 'lock', words: 'its loss harms the data' };
  if (finding.fault !== LOST_WRITE) return undefined;
  return { name: 'work', words: `${harmOfLostWrite(finding, facts)} if the replica lags` };
};

const whereInWords = ({ id, fault, pairs: [pair = 'a request'] }: TestFinding): string =>
  fault === LOST_WRITE
    ? `It shows for ${pair.replace(/ with itself$/, '')} if the replica lags (${id}).`
    : `It shows for ${pair}${fault === undefined ? ', without any failover' : ''} (${id}).`;

export const problemOfFinding = (finding: TestFinding, facts: TestFacts): UnnumberedProblem => {
  const { title, level, breach } = finding;
  const place = placeInWords(linesToEdit(breach.code)[0]);
  return {
    level: LEVELS[level],
    title,
    effects: [
      whereInWords(finding),
      ...(level === 'seen-once' ? ['It was seen once, and is not confirmed.'] : []),
      ...(place ? [`The code is at ${place}.`] : []),
    ],
    failovers: [],
    topic: topicOf(finding, facts),
    details: { kind: 'finding', finding },
  };
};

export const problemOfEntry = (group: Group, entry: ScorecardEntry): UnnumberedProblem => {
  const { mistake, runs } = entry;
  const run = mistake?.shownBy[0] ?? runs[0];
  const hasFailed = (mistake?.shownBy ?? runs).some(({ status }) => status !== 'passed');
  const levelOfFailure = group.name === 'unproved' ? 'unsure' : 'failure';
  const name = mistake && isApplicationBug(mistake) ? 'work' : 'lock';
  const isOfFailover = run?.result.asked?.question === 'failover';
  return {
    level: hasFailed ? levelOfFailure : 'warning',
    title: mistake?.title ?? group.title,
    effects: sentencesIn(mistake?.summary ?? run?.why ?? '').slice(0, 1),
    failovers: [],
    topic: isOfFailover ? { name, words: run.label } : undefined,
    details: { kind: 'entry', group, entry },
  };
};

const forgottenKeysNoteOf = (keys: ForgottenKeys): UnnumberedProblem => {
  const { writes, exactness } = forgottenKeysInWords(keys);
  return {
    ...textProblem('note', `A replica that lags forgets ${writes}`),
    effects: exactness ? [`${asSentence(exactness)}.`] : [],
    topic: { name: 'work', words: '' },
  };
};

/** What the situation `failover` has done to jobs, and any bad news that nothing else explains. */
const problemsOfRow = (card: Scorecard, known: readonly UnnumberedProblem[]) => {
  const row = failoverRowOf(card);
  if (!row || row.colour === 'green' || row.colour === 'grey') return [];
  const name = lacksWork(row) || row.hasOnlyCaveats ? 'work' : 'lock';
  // A bug may have been proved by a race, and warnings may come from the trials of either row.
  const isExplained = known.some(
    ({ topic }) => row.outcome === 'bug' || topic?.name === name || (topic && row.hasOnlyCaveats),
  );
  if (isExplained) return [];
  const caveats = caveatsOf(row.runs).filter(({ losesWork }) => !losesWork);
  const advice = [...lostJobNotesOf([row]), ...caveats.map((one) => `${caveatInWords(one)}.`)];
  const level = row.colour === 'red' ? 'failure' : 'warning';
  const problem = textProblem(level, `${asSentence(row.effect)} if ${row.question}`, advice);
  return [{ ...problem, topic: { name, words: row.label } } as const];
};

/**
 * The answer of any other test has its own table and notes for these.
 * @param known the problems of the findings and the scenarios
 */
export const furtherProblemsOfFailoverTest = (
  card: Scorecard,
  facts: TestFacts,
  known: readonly UnnumberedProblem[],
): UnnumberedProblem[] => {
  const keys = facts.data?.faults[LOST_WRITE]?.forgottenKeys;
  return [
    ...problemsOfRow(card, known),
    ...(keys ? [forgottenKeysNoteOf(keys)] : []),
    ...remarksOfTest(facts).map((text) => textProblem('note', text.replace(/^Warning: /, ''))),
  ];
};
