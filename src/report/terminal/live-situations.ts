/**
 * The list of situations in the live display of `test`. It joins the planned work, which says what
 * is waiting or running, with the scorecard of the results so far. The final answer is made from
 * the same scorecard, so both use the same words.
 */

import { QUESTION_IDS } from '../../model/question.ts';
import { SUBJECT_WORDS, type Subject } from '../../model/subject.ts';
import type { Answer } from '../scorecard/answer.ts';
import { OTHER_SCENARIOS } from '../scorecard/answers.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { PartName, TestPart, TestWork } from './test-progress.ts';

export interface LiveSituation {
  /** Follows "What if". */
  readonly name: string;
  readonly state: 'waiting' | 'running' | 'done';
  /** How many of its trials and scenarios are done. `total` is absent if they are not planned. */
  readonly done: number;
  readonly total?: number;
  /** A failure is shown at once, and any other result only when all of the work is done. */
  readonly result?: Pick<Answer, 'colour' | 'label'>;
}

const FAULT_AT_EACH_QUERY = 'a fault hits each query';
const RECOVERY = 'each instance must recover from a failover';
const NOT_PLANNED: LiveSituation = { name: 'further situations', state: 'waiting', done: 0 };

/**
 * Returns no row for a situation without work, unless it has failed. `isPlanned` means that no part
 * of the test will plan any more work.
 */
const rowOf = (
  name: string,
  work: readonly TestWork[],
  answer: Answer | undefined,
  isPlanned: boolean,
): LiveSituation[] => {
  const hasFailed = answer?.colour === 'red' || answer?.colour === 'yellow';
  if (work.length === 0 && !hasFailed) return [];
  const done = work.filter(({ state }) => state === 'done').length;
  const counts = { name, done, total: work.length };
  // A few trials run before their situation is planned, such as a kill that is only timed. So while
  // more work may come, a situation whose answer is "not tested" (grey) is not done.
  const isDone = done === work.length && (isPlanned || answer?.colour !== 'grey');
  const openState = work.some(({ state }) => state === 'running') ? 'running' : 'waiting';
  const showsResult = answer !== undefined && (isDone || hasFailed);
  return [
    {
      ...counts,
      state: isDone ? 'done' : openState,
      ...(showsResult && { result: { colour: answer.colour, label: answer.label } }),
    },
  ];
};

/**
 * Only situations with planned work or a failure are listed.
 * @param card the scorecard of the results so far
 * @param subject what is being tested, which decides the names of the situations
 */
export const liveSituationsOf = (
  parts: readonly TestPart[],
  card: Scorecard,
  subject: Subject,
): LiveSituation[] => {
  const { answers, situations: situationRows, table, recovery } = card;
  const words = SUBJECT_WORDS[subject];
  const isPlanned = parts.every((part) => part.isPlanned);
  const workOf = (...names: readonly PartName[]): TestWork[] =>
    parts.flatMap(({ name, work }) => (names.includes(name) ? work : []));
  const questions = QUESTION_IDS.flatMap((id) => {
    const work = workOf('faults', 'scenarios').filter(({ situations }) => situations.includes(id));
    const answer = answers.find((row) => 'id' in row && row.id === id);
    if (!answer?.ofRoles) {
      return rowOf(answer?.question ?? words.situations[id], work, answer, isPlanned);
    }
    // The first role gets the requests, and its trials name no worker.
    const webRole = answer.ofRoles[0]?.role;
    return answer.ofRoles.flatMap((row) => {
      const ofRole = work.filter(({ worker = webRole }) => worker === row.role);
      return rowOf(row.question, ofRole, row, isPlanned);
    });
  });
  const answerNamed = (name: string) =>
    [...situationRows, ...table].find(({ question }) => question === name);
  // The remaining rows of the scorecard have no work of their own, such as "there is no fault at
  // all".
  const failures = table
    .filter((row) => !recovery?.rows.includes(row))
    .filter((row) => !('id' in row) && ![words.race, OTHER_SCENARIOS].includes(row.question))
    .flatMap((row) => rowOf(row.question, [], row, isPlanned));
  const otherScenarios = workOf('scenarios').filter(({ situations }) => situations.length === 0);
  const rows = [
    ...failures,
    ...rowOf(words.race, workOf('races'), answerNamed(words.race), true),
    ...questions,
    ...rowOf(RECOVERY, workOf('recovery'), recovery, true),
    ...rowOf(OTHER_SCENARIOS, otherScenarios, answerNamed(OTHER_SCENARIOS), isPlanned),
    // This row has no result, because the bugs of these trials are shown in the rows of their
    // situations.
    ...rowOf(FAULT_AT_EACH_QUERY, workOf('queries'), undefined, isPlanned),
  ];
  return rows.length === 0 || isPlanned ? rows : [...rows, NOT_PLANNED];
};
