/** Lays out what was tried as the two tables that every format draws. */

import {
  byReportOrder,
  FAILOVER_IDS,
  FAILOVERS,
  type FailoverCase,
  failoverCaseOf,
} from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { HARMS } from '../../model/harm.ts';
import { kindNameOf } from '../../model/name-tree.ts';
import type { ProblemState } from '../../model/problem.ts';
import type { RunResult } from '../../model/verdict.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { runNameOf } from '../outcome/run-in-words.ts';
import { serverNameOf } from '../outcome/server-names.ts';
import { VERDICT_COLOURS, verdictWord } from '../outcome/verdict-in-words.ts';
import { type Answer, needsAction, problemsOfRun } from './answer.ts';
import { wasGivenUp } from './failovers.ts';
import { hasResult, resultInWords, type Tried } from './problem.ts';
import { WHY_UNTRIED } from './why-open.ts';

export type Mark = ProblemState | 'pass' | 'untested';

export interface Cell {
  readonly mark: Mark;
  readonly text: string;
  /** The numbers of its problems. */
  readonly problems: readonly number[];
  /** The run of a failover. */
  readonly run?: RunResult | undefined;
}

export interface Row {
  readonly name: string;
  readonly cell: Cell;
}

export const cellOf = (tried: Tried, { problems }: Answer): Cell => {
  const { result, problems: ids } = tried;
  const text = resultInWords(tried);
  const own = problems.filter(({ id }) => ids.includes(id));
  const grave = own.filter(({ state }) => state !== 'note');
  const numbers = (grave.length > 0 ? grave : own).map(({ number }) => number);
  if (result !== 'passed') return { mark: grave[0]?.state ?? 'untested', text, problems: numbers };
  const warning = own.find(({ harm }) => harm === 'warning');
  return { mark: warning?.state ?? 'pass', text, problems: numbers };
};

/** Such as `stuck #1 #2`. A bare number would read as a count. */
export const cellInWords = ({ text, problems }: Cell): string =>
  [text, ...problems.map((number) => `#${number}`)].join(' ');

const rowOf = (tried: Tried, answer: Answer): Row => ({
  name: tried.question,
  cell: cellOf(tried, answer),
});

/** The situations with a result. If a service has a row for its lock, that stands for `failover`. */
export const situationRowsOf = (answer: Answer): Row[] => {
  const hasLockRow = answer.topics.some(({ name }) => name === 'lock');
  const isInTopics = ({ name, problems }: Tried): boolean =>
    name === 'failover' &&
    hasLockRow &&
    problems.every((id) => answer.topics.some((topic) => topic.problems.includes(id)));
  return answer.situations.rows
    .filter((tried) => !answer.recheck && hasResult(tried) && !isInTopics(tried))
    .map((tried) => rowOf(tried, answer));
};

/** A row for each kind of failover, and a column for each server. */
export interface FailoverTable {
  readonly servers: readonly string[];
  /** `name` is what `--only` takes. There is a cell for each server. */
  readonly kinds: readonly { name: string; meaning: string; cells: readonly Cell[] }[];
  readonly topics: readonly Row[];
}

const failoverCellOf = (failover: FailoverCase, answer: Answer): Cell => {
  const name = kindNameOf(failover);
  const own = answer.failovers.find((tried) => tried.name === name);
  if (own) {
    const { mark, text, problems } = cellOf(own, answer);
    // A failover without a result may still share in a problem that another one has proved.
    const isOpen = mark === 'untested' || (mark === 'fails' && own.why !== undefined);
    const shownMark = isOpen ? 'open' : mark;
    return { mark: shownMark, text: own.why ?? text, problems, run: own.runs[0] };
  }
  const { untried = [] } = answer.results.test?.recovery ?? {};
  const reason = untried.find((one) => kindNameOf(failoverCaseOf(one.failover)) === name)?.reason;
  const problems = answer.problems.filter(({ sightings }) =>
    sightings.some(({ where }) => where === name),
  );
  return {
    mark: problems[0]?.state ?? 'untested',
    text: reason ? WHY_UNTRIED[reason] : '',
    problems: problems.map(({ number }) => number),
  };
};

export const failoverTableOf = (answer: Answer): FailoverTable => {
  const { failovers, topics, results } = answer;
  const givenUp = results.test?.recovery?.untried.filter(wasGivenUp) ?? [];
  const cases = [
    ...failovers.map(({ failover }) => failover),
    ...givenUp.map(({ failover }) => failoverCaseOf(failover)),
  ].sort(byReportOrder);
  const columns = [...grouped(cases, ({ server }) => server).values()];
  const ids = FAILOVER_IDS.filter((id) => cases.some(({ failover }) => failover === id));
  return {
    servers: columns.map(([first]) => serverNameOf(first, results.runs)),
    kinds: ids.map((id) => ({
      name: id,
      meaning: FAILOVERS[id],
      cells: columns.map(([first]) => failoverCellOf({ ...first, failover: id }, answer)),
    })),
    topics: topics.map((tried) => rowOf(tried, answer)),
  };
};

export const markOfAnswer = (answer: Answer): Mark => {
  const [worst] = answer.problems;
  if (worst && needsAction(worst)) return worst.state;
  // The weakness of a built-in lock is no problem, but a check mark above it would read as "safe".
  const weak = runRowsOf(answer).find(({ run, mark }) => !isCustomLock(run) && mark !== 'pass');
  return weak?.mark ?? 'pass';
};

/** A run's name: `failover`, or `failover on redlock` if the command has several locks. */
export const nameOn = (
  answer: Answer,
  { lock, trial, ...run }: Pick<RunResult, 'scenario' | 'asked' | 'subject' | 'lock' | 'trial'>,
): string => {
  if (run.scenario === '') return 'logs';
  const lockSuffix = lock === answer.lock?.name ? '' : ` on ${lock}`;
  return `${runNameOf(run)}${lockSuffix}${trial === undefined ? '' : `, repetition ${trial}`}`;
};

/** All runs, beginning with those of the worst problem. */
export const runRowsOf = (answer: Answer): { run: RunResult; mark: Mark; label: string }[] => {
  const { problems, results } = answer;
  const runs = new Set([
    ...problems.flatMap((it) => (it.state === 'note' ? [] : it.runs)),
    ...results.runs,
  ]);
  return [...runs].map((run) => {
    const worst = problemsOfRun(answer, run).find(({ state }) => state !== 'note');
    const word = verdictWord(run);
    // A check mark beside a known weakness would read as "safe".
    const markOfPass = VERDICT_COLOURS[word] === 'green' ? 'pass' : 'note';
    const label = worst && isCustomLock(run) ? HARMS[worst.harm].word : word;
    return { run, mark: worst?.state ?? markOfPass, label };
  });
};
