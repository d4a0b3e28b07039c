/** Renders the tables of an answer, and a box for each of its problems, without scripts. */

import { type Answer, needsAction } from '../answer/answer.ts';
import { WORKS_AGAIN } from '../answer/failovers.ts';
import type { DecidedProblem } from '../answer/problem.ts';
import { acceptOffer, effectsOf, labelOf } from '../answer/problem-in-words.ts';
import { type Cell, failoverTableOf, type Row, situationRowsOf } from '../answer/tables.ts';
import { ADVICE_TITLE } from '../outcome/client-advice-in-words.ts';
import { runNameOf } from '../outcome/run-in-words.ts';
import { differenceHtml } from './difference.ts';
import { MARKS } from './icons.ts';
import type { Proofs } from './proofs.ts';
import { adviceBlocksOf, drawingIdOf } from './recovery.ts';
import { sequenceDiagram } from './sequence-diagram.ts';
import { html, prose } from './text.ts';

const cellOf = ({ mark, text, problems, run }: Cell, { results }: Answer, span = 1): string => {
  const words = text === '' ? '<span class="unseen">not tested</span>' : html(text);
  const index = run && results.runs.indexOf(run);
  const target = run?.recovery?.activity ? drawingIdOf(Number(index)) : `run-${index}`;
  const numbers = problems.map(
    (number) =>
      `<a class="number" href="#problem-${number}" title="Problem ${number}">${number}</a>`,
  );
  const content = run ? `<a href="#${target}">${words}</a>` : `<span>${words}</span>`;
  return `<td${span > 1 ? ` colspan="${span}"` : ''}><div>${MARKS[mark]}${content}${numbers.join('')}</div></td>`;
};

const tableOf = (headings: readonly string[], rows: readonly string[]): string => {
  const head = headings.map((text) => `<th scope="col">${html(text)}</th>`).join('');
  const body = rows.map((row) => `<tr>${row}</tr>\n`).join('');
  return rows.length === 0
    ? ''
    : `<div class="card table"><table><thead><tr>${head}</tr></thead><tbody>\n${body}</tbody></table></div>\n`;
};

const tablesOf = (answer: Answer): string => {
  const { servers, kinds, topics } = failoverTableOf(answer);
  const rowOf = ({ name, cell }: Row, span?: number): string =>
    `<th scope="row">${html(name)}</th>${cellOf(cell, answer, span)}`;
  const ofKinds = kinds.map(
    ({ name, meaning, cells }) =>
      `<th scope="row">${html(name)} <small>${html(meaning)}</small></th>${cells.map((cell) => cellOf(cell, answer)).join('')}`,
  );
  return (
    tableOf(
      ['what if', 'result'],
      situationRowsOf(answer).map((row) => rowOf(row)),
    ) +
    tableOf(kinds.length > 0 ? [WORKS_AGAIN, ...servers] : ['in a failover'], [
      ...ofKinds,
      ...topics.map((row) => rowOf(row, servers.length)),
    ])
  );
};

const proofOf = async ({ proof, finding, runs: [run] }: DecidedProblem, proofs: Proofs) => {
  const holds = run && finding ? await proofs.html(run, finding) : '';
  if (!proof || finding?.breach || finding?.evidence) return holds;
  return (
    holds + (proof.difference ? differenceHtml(proof.difference) : '') + sequenceDiagram(proof)
  );
};

const offerHtml = ([purpose, command]: readonly [string, string]): string =>
  `<p>${purpose} <code>${html(command)}</code></p>`;

const MOST_LINKED_RUNS = 12;
/** The boxes of further problems are closed, so that the page still shows what was tested. */
const MOST_OPEN_BOXES = 3;

const problemOf = async (problem: DecidedProblem, { results }: Answer, proofs: Proofs) => {
  const { state, number, title, seen, advice, offers, runs } = problem;
  const effects = effectsOf(problem).map((text) => `<br>${prose(text)}`);
  const summary = `${MARKS[state]}<span><b>${number}. ${html(title)}</b> <small>${html(labelOf(problem))}</small>${effects.join('')}</span>`;
  const links = runs
    .slice(0, MOST_LINKED_RUNS)
    .map(
      (run) => `<a href="#run-${results.runs.indexOf(run)}">${html(runNameOf(run) || 'logs')}</a>`,
    );
  const details = [
    ...seen.map((text) => `<p>${prose(text)}</p>`),
    await proofOf(problem, proofs),
    advice.length > 0 ? `<h4>${ADVICE_TITLE}</h4>${adviceBlocksOf(advice)}` : '',
    ...offers.map(offerHtml),
    links.length > 0
      ? `<p><small>For the timeline and the checks, see ${links.join(', ')}.</small></p>`
      : '',
  ].join('');
  const attributes = `id="problem-${number}" class="problem" data-state="${state}"`;
  const open = needsAction(problem) && number <= MOST_OPEN_BOXES ? ' open' : '';
  return details === ''
    ? `<div ${attributes}><div class="problem-title">${summary}</div></div>\n`
    : `<details ${attributes}${open}><summary class="problem-title">${summary}</summary><div class="client-advice">${details}</div></details>\n`;
};

export const answerHtml = async (answer: Answer, proofs: Proofs): Promise<string> => {
  const { problems, gaps, method, versions } = answer;
  const boxes: string[] = [];
  // One after the other, since each may read a whole history.
  for (const problem of problems) boxes.push(await problemOf(problem, answer, proofs));
  const content = [
    tablesOf(answer),
    boxes.length > 0 ? `<div class="card">${boxes.join('')}</div>` : '',
    ...acceptOffer(answer).map(offerHtml),
    ...[...versions, ...method, ...gaps.map(({ text }) => `Not tested: ${text}.`)].map(
      (text) => `<p class="remark">${prose(text)}</p>\n`,
    ),
  ].join('');
  return content && `<section id="answer" aria-label="The answer">${content}</section>\n`;
};
