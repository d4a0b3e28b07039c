/**
 * The `markdown` report, for job summaries and comments on GitHub and GitLab. Its reader cannot run
 * `report 1`, so it has every problem in full. The table of all runs is folded away.
 */

import { duration, plural } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import { type Answer, answerOf, needsAction, testedInWords } from '../answer/answer.ts';
import { WORKS_AGAIN } from '../answer/failovers.ts';
import type { DecidedProblem } from '../answer/problem.ts';
import { acceptOffer, effectsOf, evidenceInWords, labelOf } from '../answer/problem-in-words.ts';
import {
  type Cell,
  failoverTableOf,
  type Mark,
  markOfAnswer,
  nameOn,
  runRowsOf,
  situationRowsOf,
} from '../answer/tables.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { figuresInWords } from '../outcome/recovery-in-words.ts';
import { narrativeOf, shortTitleOf } from '../outcome/run-in-words.ts';
import { durationOf } from '../outcome/trials.ts';
import { expectedInWords } from '../outcome/verdict-in-words.ts';
import { whySkipped } from '../outcome/why-in-words.ts';
import type { Reported } from '../report.ts';
import {
  adviceBlocks,
  cellText,
  code,
  codeBlock,
  folded,
  MAX_DETAILED_PROBLEMS,
  MAX_ROWS,
  prose,
} from './markdown-text.ts';

const MARKS: Readonly<Record<Mark, string>> = {
  pass: '✅',
  fails: '❌',
  open: '⚠️',
  accepted: '🟡',
  note: 'ℹ️',
  untested: '➖',
};

/** Empty if there are no rows. */
const table = (headings: readonly string[], rows: readonly (readonly string[])[]): string[] => {
  const lines = [headings, headings.map(() => '---'), ...rows.slice(0, MAX_ROWS)];
  const more = rows.length > MAX_ROWS ? [`${rows.length - MAX_ROWS} more rows are not shown.`] : [];
  return rows.length === 0
    ? []
    : [lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n'), ...more];
};

/** GitHub would link `#1` to an issue. */
const cellOf = ({ mark, text, problems }: Cell): string =>
  `${MARKS[mark]} ${cellText(text)}${problems.length > 0 ? ` (see ${problems.join(', ')})` : ''}`.trim();

const tablesOf = (answer: Answer): string[] => {
  const { servers, kinds, topics } = failoverTableOf(answer);
  const headings =
    kinds.length > 0 ? [WORKS_AGAIN, ...servers.map(cellText)] : ['in a failover', ''];
  return [
    ...table(
      ['what if', 'result'],
      situationRowsOf(answer).map(({ name, cell }) => [cellText(name), cellOf(cell)]),
    ),
    ...table(headings, [
      ...kinds.map(({ name, meaning, cells }) => [
        `${code(name)}: ${meaning}`,
        ...cells.map(cellOf),
      ]),
      ...topics.map(({ name, cell }) => [name, cellOf(cell), ...servers.slice(1).map(() => '')]),
    ]),
  ];
};

const problemBlocks = (problem: DecidedProblem, cwd: string): string[] => {
  const { state, number, title, seen, advice, offers, runs } = problem;
  const heading = `#### ${MARKS[state]} ${number}. ${cellText(title)} (${code(labelOf(problem))})`;
  if (number > MAX_DETAILED_PROBLEMS) return [heading];
  const evidence = evidenceInWords(problem);
  // Without a proof, the account of its first run says what has happened.
  const account = evidence.length > 0 || !runs[0] ? evidence : narrativeOf(runs[0], cwd);
  const details = [
    ...seen.map(prose),
    ...(account.length > 0 ? [codeBlock(account)] : []),
    ...adviceBlocks(advice),
    ...offers.map(([purpose, command]) => `${purpose}\n\n${codeBlock([command], 'sh')}`),
  ];
  const shown = needsAction(problem) && number === 1 ? details : folded('The details', details);
  return [heading, ...effectsOf(problem).map(cellText), ...(details.length > 0 ? shown : [])];
};

const remarkOn = (run: RunResult): string => {
  if (isCustomLock(run)) {
    const { instances = [] } = run.recovery ?? {};
    return instances.map((it) => cellText(`${it.name}: ${figuresInWords(it)}`)).join('; ');
  }
  return run.accepted === undefined
    ? `expected: ${code(expectedInWords(run))}`
    : cellText(`accepted: ${run.accepted}`);
};

const runBlocks = (answer: Answer): string[] => {
  const { runs } = answer.results;
  const rows = runRowsOf(answer).map(({ run, mark, label }) => [
    `${MARKS[mark]} ${code(nameOn(answer, run))}`,
    label,
    remarkOn(run),
    duration(durationOf(run)),
  ]);
  const blocks = table(['run', 'result', 'remarks', 'time'], rows);
  return answer.lock?.isCustom ? folded(plural(runs.length, 'run'), blocks) : blocks;
};

export const renderMarkdown = (reported: Reported): string => {
  const answer = answerOf(reported);
  const { headline, problems, gaps, method, versions, lock } = answer;
  const { skipped, display } = reported;
  const skippedLines = skipped.map((run) => `${shortTitleOf(run)}: ${whySkipped(run)}`);
  return `${[
    `## ${MARKS[markOfAnswer(answer)]} redlock-chaos: ${cellText(headline)}`,
    ...(lock?.isCustom ? [`${cellText(testedInWords(answer))}.`] : []),
    ...tablesOf(answer),
    ...problems.slice(0, MAX_ROWS).flatMap((problem) => problemBlocks(problem, display.cwd)),
    ...(problems.length > MAX_ROWS
      ? [`${problems.length - MAX_ROWS} more problems are not shown.`]
      : []),
    ...acceptOffer(answer).map(([purpose, command]) => `${purpose} ${code(command)}`),
    ...[...versions, ...method].map(prose),
    ...gaps.map(({ text }) => prose(`Not tested: ${text}.`)),
    ...runBlocks(answer),
    ...(skipped.length > 0
      ? folded(`Skipped: ${plural(skipped.length, 'run')}`, [codeBlock(skippedLines)])
      : []),
  ].join('\n\n')}\n\n`;
};
