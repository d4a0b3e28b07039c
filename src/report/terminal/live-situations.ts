/**
 * The list of situations in the live display of `test`. It joins the planned work, which says what
 * is waiting or running, with the answer so far, and so uses the same words as the final answer.
 */

import { QUESTION_IDS } from '../../model/question.ts';
import { SUBJECT_WORDS, type Subject } from '../../model/subject.ts';
import type { Answer } from '../answer/answer.ts';
import { hasResult, type Tried } from '../answer/problem.ts';
import { NO_FAULT } from '../answer/scenario-problems.ts';
import { OTHER_SCENARIOS } from '../answer/situations.ts';
import { type Cell, cellOf } from '../answer/tables.ts';
import type { PartName, TestPart, TestWork } from './test-progress.ts';

export interface LiveSituation {
  /** Follows "What if". */
  readonly name: string;
  readonly state: 'waiting' | 'running' | 'done';
  /** How many of its trials and scenarios are done. `total` is absent if they are not planned. */
  readonly done: number;
  readonly total?: number;
  /** A failure is shown at once, and any other result only when all of the work is done. */
  readonly result?: Pick<Cell, 'mark' | 'text'>;
}

const FAULT_AT_EACH_QUERY = 'a fault hits each query';
const RECOVERY = 'each instance must recover from a failover';
const NOT_PLANNED: LiveSituation = { name: 'further groups', state: 'waiting', done: 0 };

/**
 * Returns no row for a situation without work, unless it has failed. `isPlanned` means that no part
 * of the test will plan any more work.
 */
const rowOf = (
  name: string,
  work: readonly TestWork[],
  cell: Cell | undefined,
  isPlanned: boolean,
): LiveSituation[] => {
  const hasFailed = cell?.mark === 'fails' || cell?.mark === 'accepted';
  if (work.length === 0 && !hasFailed) return [];
  const done = work.filter(({ state }) => state === 'done').length;
  const counts = { name, done, total: work.length };
  // A few trials run before their situation is planned, such as a kill that is only timed. So while
  // more work may come, a situation whose answer is "not tested" is not done.
  const isDone = done === work.length && (isPlanned || cell?.mark !== 'untested');
  const openState = work.some(({ state }) => state === 'running') ? 'running' : 'waiting';
  const showsResult = cell !== undefined && (isDone || hasFailed);
  return [
    {
      ...counts,
      state: isDone ? 'done' : openState,
      ...(showsResult && { result: { mark: cell.mark, text: cell.text } }),
    },
  ];
};

/**
 * Only situations with planned work or a failure are listed.
 * @param answer that of the results so far
 * @param subject what is being tested, which decides the names of the situations
 */
export const liveSituationsOf = (
  parts: readonly TestPart[],
  answer: Answer,
  subject: Subject,
): LiveSituation[] => {
  const {
    situations: { questions, rows: tried },
    failovers,
  } = answer;
  const words = SUBJECT_WORDS[subject];
  const isPlanned = parts.every((part) => part.isPlanned);
  const workOf = (...names: readonly PartName[]): TestWork[] =>
    parts.flatMap(({ name, work }) => (names.includes(name) ? work : []));
  // The first words of a result, such as `survives` or `limit`, fit into a short line.
  const shortCellOf = (row: Tried | undefined): Cell | undefined =>
    row && {
      ...cellOf(row, answer),
      text: hasResult(row) ? (row.label ?? row.text) : 'not tested',
    };
  const cellNamed = (name: string) =>
    shortCellOf([...tried, ...questions].find((row) => row.name === name));
  const ofQuestions = QUESTION_IDS.flatMap((id) => {
    const work = workOf('faults', 'scenarios').filter(({ situations }) => situations.includes(id));
    const ofRoles = tried.filter(({ name, role }) => name === id && role !== undefined);
    if (ofRoles.length === 0) return rowOf(words.situations[id], work, cellNamed(id), isPlanned);
    // The first role gets the requests, and its trials name no worker.
    return ofRoles.flatMap((row) => {
      const ofRole = work.filter(({ worker = ofRoles[0]?.role }) => worker === row.role);
      return rowOf(row.question, ofRole, shortCellOf(row), isPlanned);
    });
  });
  const troubled = failovers.find(({ result }) => result === 'troubled');
  const passed = failovers.find(({ result }) => result === 'passed');
  const ofRecovery = shortCellOf(troubled ?? (passed && { ...passed, label: 'survives' }));
  const otherScenarios = workOf('scenarios').filter(({ situations }) => situations.length === 0);
  const rows = [
    ...tried.flatMap((row) =>
      row.name === NO_FAULT ? rowOf(row.question, [], shortCellOf(row), true) : [],
    ),
    ...rowOf(words.race, workOf('races'), cellNamed('race'), true),
    ...ofQuestions,
    ...rowOf(RECOVERY, workOf('recovery'), ofRecovery, true),
    ...rowOf(OTHER_SCENARIOS, otherScenarios, cellNamed('other'), isPlanned),
    // This row has no result, because the bugs of these trials are shown in the rows of their
    // situations.
    ...rowOf(FAULT_AT_EACH_QUERY, workOf('queries'), undefined, isPlanned),
  ];
  return rows.length === 0 || isPlanned ? rows : [...rows, NOT_PLANNED];
};
